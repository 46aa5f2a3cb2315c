/**
 * Client operations as columns, one entry for each invocation with its completion. A run can have a million of them: a
 * few typed arrays need far less memory than a million objects.
 */
import type { RunEvidence } from '../../core/evidence/index.ts';
import { type Timeline, timelinesOf } from '../../core/evidence/timelines.ts';
import { type CompletionType, isServed, type Operation } from '../../core/history/index.ts';

export const outcomes = ['ok', 'fail', 'info'] as const satisfies readonly CompletionType[];

export interface ClientOperations {
  readonly count: number;
  /** The names (`f`) of the operations. */
  readonly functions: readonly string[];
  /** Position in `functions`. */
  readonly functionOf: Uint16Array;
  /** Position in `outcomes`. */
  readonly outcomeOf: Uint8Array;
  /** 1 if the operation was served, else 0. */
  readonly served: Uint8Array;
  /** When the schedule wanted the operation to start. Without a schedule, when it was invoked. */
  readonly startNs: Float64Array;
  /** When it completed. If it never did, the end of the history. */
  readonly endNs: Float64Array;
}

/**
 * Pairs each invocation with the next completion of the same process. Latency counts from the intended start, so it
 * includes the time that an operation waited for a free client. Without a completion the outcome is unknown, which is
 * `info`.
 */
export function clientOperations(history: readonly Operation[]): ClientOperations {
  let invocations = 0;
  for (const { type, process } of history) if (type === 'invoke' && process !== 'nemesis') invocations++;
  const functionOf = new Uint16Array(invocations);
  const outcomeOf = new Uint8Array(invocations).fill(outcomes.indexOf('info'));
  const served = new Uint8Array(invocations);
  const startNs = new Float64Array(invocations);
  const endNs = new Float64Array(invocations).fill(history.at(-1)?.time ?? 0);
  const functionIds = new Map<string, number>();
  const open = new Map<number, number>();
  let count = 0;
  for (const { process, type, f, time, intended, error } of history) {
    if (process === 'nemesis') continue;
    if (type === 'invoke') {
      const id = functionIds.get(f) ?? functionIds.size;
      functionIds.set(f, id);
      functionOf[count] = id;
      startNs[count] = intended === undefined ? time : Math.min(intended, time);
      open.set(process, count++);
    } else {
      const position = open.get(process);
      if (position === undefined) continue;
      open.delete(process);
      outcomeOf[position] = outcomes.indexOf(type);
      endNs[position] = time;
      served[position] = isServed({ type, ...(error === undefined ? {} : { error }) }) ? 1 : 0;
    }
  }
  return { count, functions: [...functionIds.keys()], functionOf, outcomeOf, served, startNs, endNs };
}

export interface TimelineOperations extends Timeline {
  readonly operations: ClientOperations;
}

/** Those of each lane and shard. `own`: those of the run itself, which the caller has already. */
export const operationsOfWhole = (evidence: RunEvidence, own: ClientOperations): readonly TimelineOperations[] =>
  timelinesOf(evidence).map((one) => ({ ...one, operations: one.part ? clientOperations(one.history) : own }));
