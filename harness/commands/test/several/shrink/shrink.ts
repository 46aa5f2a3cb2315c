/**
 * Searches the smallest schedule and load that still fail in the same way. It tries the most promising reductions
 * first.
 */
import { type Candidate, closeGaps, halvings, keepFaults, keepFaultsUntil, type LengthOf } from './candidate.ts';
import { ddmin } from './ddmin.ts';
import { createJudge, type Tally } from './judge.ts';

export interface ShrinkOptions {
  readonly original: Candidate;
  /** How often each candidate is run at most. */
  readonly runs: number;
  /**
   * Milliseconds of load until the original's violation could be noticed; absent when that was only possible at the
   * end.
   */
  readonly detectedMs?: number;
  readonly lengthOf: LengthOf;
  /**
   * Runs once. `true`: the candidate failed in the same way. `undefined`: there is no result (interrupted, or no time
   * left).
   */
  readonly run: (candidate: Candidate) => Promise<boolean | undefined>;
  /** Called before each candidate is tried. */
  readonly onTry: (what: string, candidate: Candidate) => void;
  /** Called for each smaller candidate that still fails. */
  readonly onSmaller: (best: Candidate) => void;
}

export interface ShrinkResult {
  readonly best: Candidate;
  /** How often the original failed when it was run again. */
  readonly original: Tally;
  /** How often the best failed. 0 of 0 runs when the original didn't fail again. */
  readonly reproduction: Tally;
}

export async function shrink({
  original,
  runs,
  detectedMs,
  lengthOf,
  run,
  onTry,
  onSmaller,
}: ShrinkOptions): Promise<ShrinkResult> {
  const judge = createJudge<Candidate>({ runs, run });
  onTry('the run as it was', original);
  const tally = await judge.gauge(original);
  if (tally.failures === 0) return { best: original, original: tally, reproduction: { failures: 0, runs: 0 } };

  let best = original;
  const attempt = async (what: string, candidate: Candidate): Promise<boolean> => {
    if (JSON.stringify(candidate) === JSON.stringify(best)) return false;
    onTry(what, candidate);
    if (!(await judge.fails(candidate))) return false;
    best = candidate;
    onSmaller(best);
    return true;
  };

  if (detectedMs !== undefined)
    await attempt('nothing after the violation', keepFaultsUntil(best, detectedMs, lengthOf));
  if (!(await attempt('no faults at all', keepFaults(best, [], lengthOf)))) {
    const from = best;
    await ddmin(from.plan.faults, (faults) =>
      attempt(`${faults.length} of ${from.plan.faults.length} faults`, keepFaults(from, faults, lengthOf)),
    );
    await attempt('no idle time', closeGaps(best, lengthOf));
  }
  for (const step of halvings(best, lengthOf)) {
    for (let next = step.apply(best); next !== undefined; next = step.apply(best)) {
      if (!(await attempt(`half of ${step.subject}`, next))) break;
    }
  }
  onTry('how often the smallest fails', best);
  return { best, original: tally, reproduction: await judge.measure(best) };
}
