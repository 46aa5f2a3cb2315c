/** What `trials.jsonl` of format 1 may have in place of today's entries. */
import type { Ending, Exploration, Trial } from '../../../core/evidence/exploration.ts';
import { defined } from '../../../core/util/defined.ts';
import { migratedEnding } from './explorations.ts';

interface Attempt {
  readonly attempt?: number;
  readonly beganMs?: number;
}

/** The fields that matter here, of all kinds of entries. */
interface Entry extends Attempt {
  readonly is: string;
  readonly atMs: number;
  readonly trial?: string;
  readonly ending?: Ending;
  readonly owner?: Attempt;
  readonly check?: { readonly of?: Attempt };
}

/**
 * `lines`: those after the settings. Before they were a log, each was a trial, and what the run had `found` stood only
 * in `exploration.json`. A run that was killed lacks that.
 */
export function migratedLog(lines: readonly object[], found: () => Exploration | undefined): readonly object[] {
  if (lines.some((line) => 'is' in line)) {
    const entries = (lines as readonly Entry[]).map(migratedEntry);
    const starts = entries.flatMap(({ is }, at) => (is === 'began' ? at : []));
    return starts.flatMap((start, at) => withoutParking(entries.slice(start, starts[at + 1])));
  }
  const latest = new Map((lines as readonly Trial[]).map((trial) => [trial.name, trial]));
  const held = [...latest.values()].filter((one) => one.status === 'made' && one.endings.length === 0 && !one.crashes);
  const stored = found();
  return stored ? logOf(stored, held) : [{ is: 'began', atMs: 0, settings: { horizonMs: 0, acceptFile: '' }, held }];
}

/** Before attempts had numbers, the time at which one began stood for it. That serves as its number. */
function migratedEntry(entry: Entry): Entry {
  const { is, ending, owner, check } = entry;
  const numbered = <One extends Attempt>(one: One): One => ({ attempt: one.beganMs, ...one });
  if (is === 'observed') return { ...numbered(entry), ...(ending && { ending: migratedEnding(ending) }) };
  if (is === 'late' && owner) return { ...entry, owner: numbered(owner) };
  return is === 'checked' && check?.of ? { ...entry, check: { ...check, of: numbered(check.of) } } : entry;
}

type SentBack = Entry & { readonly fromMs: number; readonly trials: readonly unknown[] };

/**
 * Version 0.2.0 *parked* attempts: their horizon ran beside later ones. If something changed meanwhile, all from
 * `fromMs` on were *sent back*. They count as never made, and neither do earlier attempts at their trials.
 */
function withoutParking(lane: readonly Entry[]): readonly Entry[] {
  const spans = lane.filter((entry): entry is SentBack => entry.is === 'sent back');
  const isVoid = (entry: Entry, { fromMs, atMs, trials }: SentBack): boolean => {
    const attempt = entry.owner?.attempt;
    if (entry.is === 'late') return attempt !== undefined && attempt >= fromMs && attempt < atMs;
    if (!['tried', 'observed', 'checked'].includes(entry.is) || entry.atMs > atMs) return false;
    return entry.atMs > fromMs || (entry.is !== 'checked' && trials.includes(entry.trial));
  };
  return lane.filter((entry) => entry.is !== 'sent back' && !spans.some((span) => isVoid(entry, span)));
}

/** A log that has found the same, and in which nothing is due. */
function logOf(stored: Exploration, held: readonly Trial[]): readonly object[] {
  const { horizonMs, acceptFile, shards, ignored, rejected, commit, lanes, journeys, masks, trials } = stored;
  const { doubts, notices, questions = [], withdrawn = [], needs = [], notCompared, unused, phasesMs } = stored;
  const facts: readonly object[] = [
    {
      is: 'began',
      settings: { horizonMs, acceptFile, ...defined({ shards, ignored, rejected, commit, lanes }) },
      held,
    },
    { is: 'learned', journeys, masks },
    { is: 'planned', trials: trials.map((trial) => ({ trial })) },
    ...observationsIn(stored),
    ...crashesIn(stored),
    ...withdrawn.map((text) => ({ is: 'sighted', id: text, text })),
    ...doubts.map((text) => ({ is: 'doubt', text })),
    ...notices.map((text) => ({ is: 'notice', text })),
    ...questions.map((question) => ({ is: 'question', ...question })),
    { is: 'judged again', needs },
    { is: 'closed', ...defined({ notCompared }) },
    { is: 'ended', ...defined({ unused, phasesMs }) },
  ];
  const end = { is: 'end of trials', atMs: stored.trialsMs, ...(stored.isCutShort && { isLast: true }) };
  return [...facts.map((fact) => ({ ...fact, atMs: 0 })), end];
}

/** Only the first trial of an ending has stored what it saw, so that stands for the others. */
function observationsIn({ endings, trials }: Exploration): readonly object[] {
  const ofEndings = endings.flatMap(({ isConfirmed, ...ending }, attempt): readonly object[] => {
    const of = { trial: ending.trial, retries: ending.retries, attempt };
    const names = trials.flatMap((trial) => (trial.endings.includes(ending.id) ? trial.name : []));
    const observed = [...new Set([ending.trial, ...names])].map((trial) => ({
      is: 'observed',
      ...of,
      trial,
      beganMs: 0,
      suspects: [],
      ending,
    }));
    if (isConfirmed === undefined) return observed;
    return [...observed, { is: 'checked', check: { is: 'confirmation', of }, ...(isConfirmed && { again: attempt }) }];
  });
  const ofSuspects = trials.flatMap(({ name, suspects }): readonly object[] =>
    suspects === undefined ? [] : [{ is: 'observed', trial: name, retries: false, attempt: -1, beganMs: 0, suspects }],
  );
  return [...ofEndings, ...ofSuspects];
}

/** Their trials name them already. */
const crashesIn = ({ crashes = [] }: Exploration): readonly object[] =>
  crashes.map((crash) => ({ is: 'crashed', crash, node: crash.role, lifeMs: 0, visits: {} }));
