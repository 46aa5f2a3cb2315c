/** Translates the calls of a partition into a `Problem` for the search. */

import { type Call, canonical, type Model, UNKNOWN_OUTPUT } from '../../models/index.ts';
import { modelSpace } from '../search/model-space.ts';
import { pooledBytes } from '../search/pooled.ts';
import { NEVER, type Problem } from '../search/problem.ts';
import { registerSpace } from '../search/register-space.ts';
import type { Partition, PartitionedHistory } from './partitions.ts';
import type { RegisterColumns } from './register-columns.ts';

/** The problem for a partition under any model. */
export function modelProblem<S>(
  history: PartitionedHistory,
  partition: Partition,
  model: Model<S>,
  initial: unknown,
): Problem {
  const calls = Array.from(partition.calls, (call) => history.callOf(call));
  const { problem, intern } = problemOfCalls(
    calls,
    partition.events,
    partition.completedAt,
    obligations(partition.completedAt),
    model,
  );
  return { ...problem, initialStates: [intern(model.init(initial))] };
}

/** Makes a problem without initial states. The caller sets them, with the numbers that `intern` returns. */
export function problemOfCalls<S>(
  calls: readonly Call[],
  events: Int32Array,
  completedAt: Int32Array,
  obliged: Uint8Array,
  model: Model<S>,
): { readonly problem: Problem; readonly intern: (state: S) => number } {
  const distinct = new DistinctCalls();
  const actions = Int32Array.from(calls, (call) => distinct.numberOf(call));
  const specialized = model.specialize?.(distinct.calls);
  const space = modelSpace(specialized?.model ?? model, distinct.calls);
  const problem = { actions, events, completedAt, obliged, space, initialStates: [] };
  return { problem, intern: (state) => space.intern(specialized?.stateFor(state) ?? state) };
}

/** Gives each distinct call an action number. Calls with the same function, key, input and output share an action. */
export class DistinctCalls {
  /** Action → an example of its calls. */
  readonly calls: Call[] = [];
  readonly #numbers = new Map<string, number>();

  numberOf(call: Call): number {
    const name = nameOf(call);
    let action = this.#numbers.get(name);
    if (action === undefined) {
      action = this.calls.length;
      this.#numbers.set(name, action);
      this.calls.push(call);
    }
    return action;
  }
}

function nameOf({ f, key, input, output }: Call): string {
  return `${f}\n${key === undefined ? '' : JSON.stringify(key)}\n${canonical(input)}\n${nameOfOutput(output)}`;
}

function nameOfOutput(output: unknown): string {
  if (typeof output === 'symbol') return output === UNKNOWN_OUTPUT ? '?' : '!';
  // The output ends the name, so a long text needs no escapes.
  return typeof output === 'string' ? `"${output}` : canonical(output);
}

/** The faster problem for a register. It omits irrelevant calls. */
export function registerProblem(columns: RegisterColumns, relevant: Uint8Array, partition: Partition): Problem {
  const space = registerSpace(columns);
  return {
    actions: space.actions,
    events: relevant.includes(0) ? partition.events.filter((event) => relevant[event >> 1] === 1) : partition.events,
    completedAt: partition.completedAt,
    obliged: obligations(partition.completedAt),
    space,
    initialStates: [columns.initial],
  };
}

function obligations(completedAt: Int32Array): Uint8Array {
  // `Uint8Array.from` with a function takes ten times as long as this loop.
  const obliged = pooledBytes(completedAt.length);
  for (let call = 0; call < obliged.length; call++) obliged[call] = completedAt[call] === NEVER ? 0 : 1;
  return obliged;
}
