/**
 * One attempt alone may mislead, so others come before and after it. Each wrapper here has one such reason, and asks
 * for further attempts only when that reason applies.
 */

import { isOpen } from '../../../../checkers/effects/index.ts';
import { wouldBeInvalid } from '../../../../core/evidence/exploration.ts';
import { type Attempt, kindOf, type Outcome, outcomeOf, type Task } from '../attempt/index.ts';
import type { Lane } from './lane.ts';
import { withoutFaults, withoutNoise } from './noise-controls.ts';
import { watchFormerLeader } from './stepping-down.ts';

/** A pool may have a broken connection for each of the next few customers. */
export const customersToMendPools = 4;

/**
 * In this order: routes, connections, lead-in, attempt, the control for noise, which may repeat those, and the
 * customers after a takeover.
 */
export async function* controlled(lane: Lane, attempt: Attempt): Task<Outcome> {
  let earlier: Outcome | undefined;
  async function* begin(own: Attempt): Task<Outcome> {
    // A second pause may hit the successor. If the old leader keeps its lease alive, no write is refused ever again.
    const deposed = earlier && (yield* watchFormerLeader(lane, attempt, earlier));
    earlier = deposed ?? (yield* withCompiledRoutes(lane, own, withOpenConnections(lane, own, withLeadIn(lane, own))));
    return earlier;
  }
  const outcome = yield* withoutNoise(lane, attempt, begin);
  if (outcome.finding !== undefined && wouldBeInvalid(outcome.finding)) return outcome;
  return (yield* watchFormerLeader(lane, attempt, outcome)) ?? outcome;
}

async function* withLeadIn({ instances }: Lane, attempt: Attempt): Task<Outcome> {
  const context = await instances.open();
  const { ends } = context.instance.system;
  const earlierEnds = ends.length;
  const { leadIn } = kindOf(attempt);
  const missed = leadIn && (yield* leadIn(context, attempt));
  // A node that a lead-in has ended may still be at its start, so the controls must know of it.
  const outcome = { ...(yield* outcomeOf(attempt)), ends: ends.slice(earlierEnds) };
  return missed === undefined ? outcome : { ...outcome, missed };
}

/** After a restart of a development server, other customers go first, so that a time-out is never the compiler's. */
async function* withCompiledRoutes(lane: Lane, { learned }: Attempt, task: Task<Outcome>): Task<Outcome> {
  const { instance } = await lane.instances.open();
  if (learned.race !== undefined || !instance.isColdFor(learned.name)) return yield* task;
  const untilMs = lane.recorder.nowMs + learned.steps.length * instance.compilation.patienceMs;
  for (;;) {
    const { finding, compared, seen } = yield* withoutFaults(lane, learned, 'lead-in');
    const hasPassed = compared.told === 'success' && seen.failedTest === undefined;
    if (hasPassed && isOpen(finding)) lane.recorder.doubt(`after a restart, without faults, ${finding.summary}`);
    // If none is served, the attempt meets the same, and the probe after it tells why.
    if (hasPassed || lane.recorder.nowMs > untilMs) return yield* task;
  }
}

/**
 * On a link that can't be read, a failure is aimed by counting turns, and the handshake after a broken connection would
 * shift them. So another customer goes first. That also fills the pools whose connections `close-idle` closes.
 */
async function* withOpenConnections(lane: Lane, { learned, trial }: Attempt, task: Task<Outcome>): Task<Outcome> {
  if (!trial?.planned.some(({ seam, kind }) => seam.view === undefined || kind.name === 'close-idle'))
    return yield* task;
  for (let left = customersToMendPools; left > 0; left -= 1) {
    const { finding, compared } = yield* withoutFaults(lane, learned, 'lead-in');
    if (isOpen(finding)) lane.recorder.doubt(`between two trials, without faults, ${finding.summary}`);
    if (compared.told === 'success') return yield* task;
  }
  return { ...(yield* task), missed: 'no customer before it was served, so its turns may be others' };
}
