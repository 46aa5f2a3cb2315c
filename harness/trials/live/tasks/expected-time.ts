/** How long a trial may take if it holds, before any was made. */

import type { Learned } from '../../../learn/index.ts';
import { type ExploreOptions, type PlannedTrial, promptJobMs } from '../../../plan/index.ts';
import { delayMs, everyAttemptMs } from '../../../runs/index.ts';
import type { Estimate } from '../../verdict/index.ts';
import { roughly } from '../record/index.ts';

export interface Pace {
  /** Of the whole system. */
  readonly startMs: number;
  readonly horizonMs: number;
}

/** A node starts again without migrations, and without waiting for the others. */
const restartShare = 0.4;
/** A race has two customers, and its serial orders are learned. Under load, few schedules share that work. */
const runsOfRace = { explored: 2, underLoad: 8 };

/** A storm of the usual length, with its recovery. */
const loadMs = 20_000;

/** A lease is ended after some seconds, and another node then needs a moment. */
const takeoverMs = 6000;

export function expectedMsOf(
  { planned, load, nemesis, job }: PlannedTrial,
  { runMs, repeatable }: Pick<Learned, 'runMs' | 'repeatable'>,
  { startMs, horizonMs }: Pace,
): number {
  const [first] = planned;
  if (load !== undefined) return loadMs + 2 * runMs;
  if (job !== undefined) return Math.min(2 * job.everyMs, promptJobMs) + runMs;
  if (first === undefined) return (nemesis ? runsOfRace.underLoad : runsOfRace.explored) * runMs;
  const { failure, lasts, isLong, isRepeated } = first.kind;
  const waits = [
    failure.name === 'crash-point' || failure.name === 'restart' ? restartShare * startMs : 0,
    failure.name === 'hold' || failure.name === 'lag' ? delayMs : 0,
    isRepeated ? 2 * runMs : 0,
    failure.name === 'pause-leader' ? Math.min(horizonMs, takeoverMs) : 0,
    isLong ? horizonMs : lasts === undefined ? 0 : everyAttemptMs.usual,
  ];
  // About every other failure leaves the customer without an answer, and is made again with one who retries.
  return (repeatable.length > 0 ? 1.5 : 1) * waits.reduce((all, ms) => all + ms, runMs);
}

const longMs = 10 * 60_000;

/** What the user is told before the first trial. */
export function planInWords(
  { total, done, leftMs }: Estimate,
  { budgetMs, changed }: ExploreOptions,
): readonly string[] {
  if (total - done < 2) return [];
  const plan = `${total - done} trials, about ${roughly(leftMs)} in one lane if all pass, and longer for each finding`;
  const advice =
    'the most harmful come first, so --budget 10m finds most, and Ctrl-C keeps what is confirmed; --resume goes on from there, and --lanes or --shard share the work';
  return leftMs > longMs && (budgetMs ?? changed) === undefined ? [plan, advice] : [plan];
}
