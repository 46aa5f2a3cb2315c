/** Judges a recording with today's oracle. Unlike `--rejudge`, it also judges the attempts that have passed. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { judgementIn, loadBaseline, loadObservation, Oracle, type Rulings } from '../../checkers/effects/index.ts';
import { endings } from '../../checkers/endings/index.ts';
import { evidenceOf, noLimits } from '../../checkers/test-support/evidence.ts';
import { type Exploration, type Question, type Trial, wouldBeInvalid } from '../../core/evidence/exploration.ts';
import { mergeVerdicts, type Verdict } from '../../core/history/index.ts';
import { readRulings } from '../../harness/rulings/index.ts';
import { explorationOf } from '../../harness/trials/verdict/exploration.ts';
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

/** `endings` asks for a trial, but a load without faults passes without any. */
const loadAlone: Trial = {
  ...{ name: 'the load', journey: '', failures: [], endings: [] },
  ...{ isRequired: true, status: 'made', tries: 1, reached: 1 },
};

async function replayExploration(log: Log, rulings: Rulings): Promise<Judged> {
  const judged = explorationOf(lanesIn(log).flatMap((lane) => judgeLane(lane, rulings)));
  // A live run would repeat a broken promise that is new. Without this, no change could show as a wrong `invalid`.
  const confirmed = judged.endings.map((ending) =>
    wouldBeInvalid(ending) ? { isConfirmed: true, ...ending } : ending,
  );
  const trials = judged.isUnderLoad && judged.trials.length === 0 ? [loadAlone] : judged.trials;
  const exploration = { ...judged, trials, endings: confirmed };
  const { verdict } = await endings.check(evidenceOf({ exploration }), noLimits);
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
