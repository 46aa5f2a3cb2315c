/**
 * A search over prefixes finds the operation to blame for a violation: the first at whose completion the results so far
 * contradict each other. The decision may name another one. It knows from the start what each operation will return, so
 * it can reject a completion because of a result that came only later. And some methods prove a conflict without
 * showing that there is none before it. So the history is decided again, as the clients knew it at several moments.
 */
import { type Model, UNKNOWN_OUTPUT } from '../../models/index.ts';
import type { Budget } from '../budget.ts';
import { type Conflict, type Decision, decider } from '../decide.ts';
import { provesSomething } from '../prepare/answers.ts';
import { invocationPositions, type Partition, type PartitionedHistory } from '../prepare/partitions.ts';
import { NEVER } from '../search/problem.ts';

export interface JudgedPartition<S> {
  readonly history: PartitionedHistory;
  readonly partition: Partition;
  readonly model: Model<S>;
  readonly initial: unknown;
}

export interface Blame {
  /**
   * A position in the partition's events. Given all results of the history, the completion there has no linearization.
   */
  readonly event: number;
  /** It is the first at which the results so far contradict each other. */
  readonly isConfirmed: boolean;
}

export type Blamed<S> = JudgedPartition<S> & Blame;

/** What is certain without another decision. */
export function suspectedCompletion<S>(judged: JudgedPartition<S>, { event, isFirst }: Conflict): Blame {
  return { event, isConfirmed: isFirst && lastResultUsed(judged, event, NEVER) === event };
}

/** It is confirmed unless the budget ends first. */
export function blamedCompletion<S>(judged: JudgedPartition<S>, conflict: Conflict, budget: Budget): Blame {
  let suspect = conflict.event;
  // What was known at a position has a linearization if that is before `explained`, and has none from `certain` on.
  let explained = conflict.isFirst ? suspect : 0;
  let certain = lastResultUsed(judged, suspect, NEVER);
  while (explained < certain) {
    // The suspect is the one in most histories, so it is tried first.
    const at = suspect < explained ? (explained + certain) >> 1 : Math.min(suspect, certain - 1);
    const decision = budget.exceeded(() => 0) === undefined ? decideAsSeenAt(judged, at, budget) : undefined;
    if (decision === undefined || decision.outcome === 'exhausted') return { event: suspect, isConfirmed: false };
    if (decision.outcome === 'linearizable') explained = at + 1;
    else {
      suspect = decision.event;
      certain = lastResultUsed(judged, suspect, at);
      if (decision.isFirst) explained = Math.max(explained, suspect);
    }
  }
  return { event: certain, isConfirmed: true };
}

/**
 * The parts of one object, such as the elements of a set, are decided one by one. Returns the part with the first
 * conflict: `found` or one of the `others`.
 */
export function firstBlamed<S>(found: Blamed<S>, others: Iterable<Partition>, budget: Budget): Blamed<S> {
  const { history, model, initial } = found;
  const decide = decider(history, model, initial, budget, { locates: false });
  const completionOf = ({ partition, event }: Blamed<S>): number =>
    history.calls.completions[partition.calls[(partition.events[event] as number) >> 1] as number] as number;
  let first = found;
  let { isConfirmed } = found;
  for (const partition of others) {
    if ((history.calls.invocations[partition.calls[0] as number] as number) > completionOf(first)) continue;
    const decision = budget.exceeded(() => 0) === undefined ? decide(partition) : undefined;
    if (decision === undefined || decision.outcome === 'exhausted') return { ...first, isConfirmed: false };
    if (decision.outcome === 'linearizable') continue;
    const judged = { history, partition, model, initial };
    const other = { ...judged, ...blamedCompletion(judged, decision, budget) };
    isConfirmed &&= other.isConfirmed;
    if (completionOf(other) < completionOf(first)) first = other;
  }
  return { ...first, isConfirmed };
}

/**
 * The last completion, up to position `end`, whose result a decision can have used to reject the one at `event`. Those
 * are the results of operations that are open then, and change the state in a way that only their results tell.
 */
function lastResultUsed<S>({ history, partition, model }: JudgedPartition<S>, event: number, end: number): number {
  // A write or a cas leaves the same value, whatever it returns.
  if (model.asRegister !== undefined) return event;
  const invokedAt = invocationPositions(partition);
  let last = event;
  for (const [local, number] of partition.calls.entries()) {
    const completed = partition.completedAt[local] as number;
    if ((invokedAt[local] as number) > event || completed <= last || completed > end || completed === NEVER) continue;
    const call = history.callOf(number);
    if (model.nature?.(call) !== 'read' && provesSomething(model, call)) last = completed;
  }
  return last;
}

/**
 * Decides the events up to this position. The operations that are open then have no result, and need not take effect.
 */
function decideAsSeenAt<S>(
  { history, partition, model, initial }: JudgedPartition<S>,
  end: number,
  budget: Budget,
): Decision {
  const open = new Set<number>();
  const calls: number[] = [];
  const events: number[] = [];
  const completedAt: number[] = [];
  /**
   * For the calls and events that are kept: local call → its new number, and new position → position in the whole
   * partition.
   */
  const renumbered = new Int32Array(partition.count);
  const positions: number[] = [];
  for (let position = 0; position <= end; position++) {
    const event = partition.events[position] as number;
    const local = event >> 1;
    if ((event & 1) === 1) completedAt[renumbered[local] as number] = events.length;
    else {
      const call = partition.calls[local] as number;
      if ((partition.completedAt[local] as number) > end) {
        if (model.nature?.({ ...history.callOf(call), output: UNKNOWN_OUTPUT }) === 'read') continue;
        open.add(call);
      }
      renumbered[local] = calls.push(call) - 1;
      completedAt.push(NEVER);
    }
    events.push(((renumbered[local] as number) << 1) | (event & 1));
    positions.push(position);
  }
  if (open.size === calls.length) return { outcome: 'linearizable', configurations: 0, mostHeld: 0 };
  const callOf: PartitionedHistory['callOf'] = (call) =>
    open.has(call) ? { ...history.callOf(call), output: UNKNOWN_OUTPUT } : history.callOf(call);
  const decide = decider({ ...history, callOf }, model, initial, budget, { locates: false });
  const decision = decide({
    ...partition,
    count: calls.length,
    calls: Int32Array.from(calls),
    events: Int32Array.from(events),
    completedAt: Int32Array.from(completedAt),
  });
  return decision.outcome === 'not-linearizable'
    ? { ...decision, event: positions[decision.event] as number }
    : decision;
}
