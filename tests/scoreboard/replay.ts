/** Judges a recording with today's oracle. Unlike `--rejudge`, it also judges the attempts that have passed. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { effects, endings } from '../../checkers/effects/checker.ts';
import { judgementIn, loadBaseline, loadObservation, Oracle, type Rulings } from '../../checkers/effects/index.ts';
import { evidenceOf, noLimits } from '../../checkers/test-support/evidence.ts';
import { findingsIn } from '../../core/evidence/effects.ts';
import { type Exploration, type Question, wouldBeInvalid } from '../../core/evidence/exploration.ts';
import { mergeVerdicts, type Verdict } from '../../core/history/index.ts';
import { effectsIn } from '../../harness/commands/test/findings/effects.ts';
import { readRulings } from '../../harness/rulings/index.ts';
import { entriesOf, type Log, lanesIn } from '../../harness/trials/verdict/log.ts';
import { dueQuestionsOf, type Finding, findingsOf } from '../../reports/findings/index.ts';
import type { Recording } from './recording.ts';

export interface Replayed {
  readonly verdict: Verdict;
  /** Without those that its accept file settles. */
  readonly findings: readonly Finding[];
  readonly questions: readonly Question[];
}

interface Judged {
  readonly verdict: Verdict;
  readonly exploration: Exploration;
}

export async function replay(recording: Recording): Promise<Replayed> {
  const rulings = rulingsIn(recording.accepted);
  const { verdict, exploration } = await replayExploration(recording.log, rulings);
  return {
    verdict: mergeVerdicts([verdict, ...Object.values(recording.unreplayed ?? {})]),
    findings: findingsOf(exploration).filter(({ isSettled }) => !isSettled),
    questions: dueQuestionsOf(exploration),
  };
}

/** A recording doesn't keep the customers of crowds who have passed. */
const served = { key: '', journey: '', from: 0, to: 0, outcome: 'served' } as const;

async function replayExploration(log: Log, rulings: Rulings): Promise<Judged> {
  const { judged, ...ofLoad } = effectsIn(lanesIn(log).flatMap((lane) => judgeLane(lane, rulings)));
  // A live run would repeat a broken promise that is new. Without this, no change could show as a wrong `invalid`.
  const confirmed = judged.endings.map((ending) =>
    wouldBeInvalid(ending) ? { isConfirmed: true, ...ending } : ending,
  );
  const exploration = { ...judged, endings: confirmed };
  const compared = judged.journeys.flatMap((journey) => journey.effects);
  const seen = { ...ofLoad, customers: [served], findings: findingsIn(exploration), compared, summed: [] };
  const { verdict } = await (judged.isUnderLoad
    ? effects.check(evidenceOf({ effects: seen }), noLimits)
    : endings.check(evidenceOf({ exploration }), noLimits));
  return { verdict, exploration };
}

function judgeLane(lane: Log, rulings: Rulings): Log {
  const journeys = entriesOf(lane, 'learned').flatMap((entry) => entry.journeys);
  const oracle = new Oracle(new Map(journeys.map((journey) => [journey.name, loadBaseline(journey)])), rulings);
  const attempts = new Map(entriesOf(lane, 'attempted').map((one) => [one.attempt, one]));
  const bookkeeping = entriesOf(lane, 'bookkeeping').flatMap(({ names }) => names);
  return lane.map((entry) => {
    if (entry.is !== 'observed') return entry;
    const { attempt, trial, retries, atMs } = entry;
    const seen = loadObservation(attempts.get(attempt) ?? {});
    const { finding, suspects } = oracle.assess({
      ...seen,
      bookkeeping: [...(seen.bookkeeping ?? []), ...bookkeeping],
    });
    const ending = finding && { ...judgementIn(finding), trial, retries, command: '', test: '', foundAfterMs: atMs };
    return { ...entry, suspects, ...(ending && { ending: { ...ending, ...Reflect.get(entry, 'ofCrowd') } }) };
  });
}

function rulingsIn(text: string): Rulings {
  const folder = mkdtempSync(path.join(tmpdir(), 'seamproof-replay-'));
  try {
    writeFileSync(path.join(folder, 'accepted.yaml'), text);
    return readRulings(path.join(folder, 'accepted.yaml'));
  } finally {
    rmSync(folder, { recursive: true });
  }
}
