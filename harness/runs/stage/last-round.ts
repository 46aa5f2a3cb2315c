/** Asks all checks at the end of a load of journeys, or of the tests of a started system. */
import { maxOf } from '../../../core/util/extremes.ts';
import { msOf } from '../../../core/util/nanoseconds.ts';
import type { Run } from '../run.ts';
import { type Check, leaveOpen, settleChecks } from './checks.ts';
import type { Stage } from './index.ts';

/** `awaitsTimers`: checks that held are asked again a horizon after the last fault, whose timers may still do harm. */
export async function lastRound(
  run: Run,
  stage: Stage,
  checks: readonly Check[],
  awaitsTimers: boolean,
): Promise<void> {
  const { clock, signal, seen, observer } = run;
  const { settler, activity, horizonMs } = stage;
  let busy = await settler.untilQuiet(signal);
  await settleChecks(run, stage, checks);
  const healedAt = maxOf(seen.faults.map((fault) => fault.healedAt ?? 0));
  const leftMs = horizonMs - msOf(clock.now() - healedAt);
  const held = checks.filter(({ outcome }) => outcome.is === 'held');
  const waits = awaitsTimers && leftMs > 0 && held.length > 0;
  if (waits) {
    observer.note(`waiting ${(leftMs / 1000).toFixed(1)} s for late effects of the last fault (--horizon)`);
    await settler.outlastTimers(healedAt, signal).catch(() => undefined);
  }
  if (held.length === checks.length) busy = await settler.untilQuiet(signal);
  await settleChecks(
    run,
    stage,
    held.filter(({ askedAt }) => waits || askedAt < activity.changedAt),
  );
  if (busy !== undefined && !signal.aborted) run.doubt(`the system never became quiet: ${busy.text}`);
  await doubtUnclaimedEffects(run, stage, checks);
}

/** Among many journeys, a check finds its effects only by their ids. */
async function doubtUnclaimedEffects(run: Run, { host, performer }: Stage, checks: readonly Check[]): Promise<void> {
  const crowded = [...host.performed.values()].find(({ record }) => record.alone === undefined);
  const unclaimed = crowded && (await performer('unclaimed', crowded.beganAt).catch(() => undefined));
  if (unclaimed === undefined) return;
  const reason = `${unclaimed} carries no id that any journey has made or follows`;
  leaveOpen(
    checks.filter(({ hasFoundNothing, of }) => hasFoundNothing && of?.record.alone === undefined),
    reason,
  );
  const advice = 'if a lost response hid the id, look it up and follow it in `check`, or count in `checkAll`';
  run.remarks.add({ text: `${reason}; ${advice}`, preventsValid: checks.every(({ of }) => of !== undefined) });
}
