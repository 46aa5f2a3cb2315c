/** Brings the log of an earlier version up to date. The file stays as it is. */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { Exploration, Trial } from '../../../../core/evidence/exploration.ts';
import { defined } from '../../../../core/util/defined.ts';
import { migratedExploration, runFiles } from '../../../run/index.ts';
import { type AttemptOfTrial, type Entry, type Fact, type Log, lanesIn } from '../../verdict/index.ts';

/**
 * `lines`: those of `trials.jsonl` after its settings. Before they were a log, each was a trial, and what the run had
 * found stood only in `exploration.json`. A run that was killed lacks that.
 */
export function logIn(directory: string, lines: readonly object[]): Log {
  if (lines.some((line) => 'is' in line)) return lanesIn((lines as Log).map(numbered)).flatMap(withoutParking);
  const latest = new Map((lines as readonly Trial[]).map((trial) => [trial.name, trial]));
  const held = [...latest.values()].filter((one) => one.status === 'made' && one.endings.length === 0 && !one.crashes);
  const file = path.join(directory, runFiles.exploration);
  if (!existsSync(file)) return [{ is: 'began', atMs: 0, settings: { horizonMs: 0, acceptFile: '' }, held }];
  return logOf(migratedExploration(JSON.parse(readFileSync(file, 'utf8')) as Exploration), held);
}

/** Before attempts had numbers, the time at which one began stood for it. That serves as its number. */
function numbered(entry: Entry): Entry {
  const withNumber = <One extends AttemptOfTrial & { readonly beganMs?: number }>(one: One): One => ({
    ...one,
    attempt: one.attempt ?? one.beganMs,
  });
  if (entry.is === 'observed') return withNumber(entry);
  if (entry.is === 'late' && entry.owner) return { ...entry, owner: withNumber(entry.owner) };
  if (entry.is !== 'checked' || !('of' in entry.check)) return entry;
  return { ...entry, check: { ...entry.check, of: withNumber(entry.check.of) } };
}

type SentBack = { readonly is: 'sent back'; readonly fromMs: number; readonly atMs: number; readonly trials: string[] };

/**
 * Version 0.2.0 *parked* attempts: their horizon ran beside later ones. If something changed meanwhile, all from
 * `fromMs` on were *sent back*. They count as never made, and neither do earlier attempts at their trials.
 */
function withoutParking(lane: readonly (Entry | SentBack)[]): Log {
  const spans = lane.filter((entry) => entry.is === 'sent back');
  const isVoid = (entry: Entry, { fromMs, atMs, trials }: SentBack): boolean => {
    if (entry.is === 'late')
      return entry.owner !== undefined && entry.owner.attempt >= fromMs && entry.owner.attempt < atMs;
    if ((entry.is !== 'tried' && entry.is !== 'observed' && entry.is !== 'checked') || entry.atMs > atMs) return false;
    return entry.atMs > fromMs || (entry.is !== 'checked' && trials.includes(entry.trial));
  };
  return lane.flatMap((entry) => (entry.is === 'sent back' || spans.some((span) => isVoid(entry, span)) ? [] : entry));
}

/** A log that has found the same, and in which nothing is due. */
export function logOf(stored: Exploration, held: readonly Trial[]): Log {
  const { horizonMs, acceptFile, shards, ignored, rejected, commit, lanes, journeys, masks, trials } = stored;
  const { doubts, notices, questions = [], withdrawn = [], needs = [], notCompared, unused, phasesMs } = stored;
  const facts: readonly Fact[] = [
    {
      is: 'began',
      settings: { horizonMs, acceptFile, ...defined({ shards, ignored, rejected, commit, lanes }) },
      held,
    },
    { is: 'learned', journeys, masks },
    { is: 'planned', trials: trials.map((trial) => ({ trial })) },
    ...observationsIn(stored),
    ...crashesIn(stored),
    ...withdrawn.map((text) => ({ is: 'sighted', id: text, text }) as const),
    ...doubts.map((text) => ({ is: 'doubt', text }) as const),
    ...notices.map((text) => ({ is: 'notice', text }) as const),
    ...questions.map((question) => ({ is: 'question', ...question }) as const),
    { is: 'judged again', needs },
    { is: 'closed', ...defined({ notCompared }) },
    { is: 'ended', ...defined({ unused, phasesMs }) },
  ];
  const end: Entry = { is: 'end of trials', atMs: stored.trialsMs, ...(stored.isCutShort && { isLast: true }) };
  return [...facts.map((fact) => ({ ...fact, atMs: 0 })), end];
}

/** Only the first trial of an ending has stored what it saw, so that stands for the others. */
function observationsIn({ endings, trials }: Exploration): readonly Fact[] {
  const ofEndings = endings.flatMap(({ isConfirmed, ...ending }, attempt): readonly Fact[] => {
    const of = { trial: ending.trial, retries: ending.retries, attempt };
    const names = trials.flatMap((trial) => (trial.endings.includes(ending.id) ? trial.name : []));
    const observed = [...new Set([ending.trial, ...names])].map(
      (trial) => ({ is: 'observed', ...of, trial, beganMs: 0, suspects: [], ending }) as const,
    );
    if (isConfirmed === undefined) return observed;
    return [...observed, { is: 'checked', check: { is: 'confirmation', of }, ...(isConfirmed && { again: attempt }) }];
  });
  const ofSuspects = trials.flatMap(({ name, suspects }): readonly Fact[] =>
    suspects === undefined ? [] : [{ is: 'observed', trial: name, retries: false, attempt: -1, beganMs: 0, suspects }],
  );
  return [...ofEndings, ...ofSuspects];
}

/** Their trials name them already. */
const crashesIn = ({ crashes = [] }: Exploration): readonly Fact[] =>
  crashes.map((crash) => ({ is: 'crashed', crash, node: crash.role, lifeMs: 0, visits: {} }));
