/**
 * A workload as people write it: the names of its operations, and a function that returns the next one. Those that come
 * with the package are written in the same way.
 *
 *     export const seats = defineWorkload({
 *       name: 'seats',
 *       description: 'Books seats, and asks who sits where.',
 *       operations: { book: {}, seats: { readOnly: true } },
 *       next: ({ index, random }) => (random.float() < 0.2 ? { f: 'seats' } : { f: 'book', value: index }),
 *       last: [{ f: 'seats' }],
 *     });
 */

import type { Operation, Process } from '../../../core/history/index.ts';
import type { ClientOperation } from '../client/index.ts';
import {
  concat,
  createRandom,
  type Generator,
  type OperationTemplate,
  type Random,
  unfold,
} from '../generator/index.ts';
import type { LastOperation, NextOperation } from './next-operation.ts';
import { untilDone } from './until-done.ts';
import { type Workload, type WorkloadFunction, withLoad } from './workload.ts';

/** How the harness treats one kind of operation of a workload. */
export interface OperationRules {
  /** It changes nothing. So after any error it had no effect. */
  readonly readOnly?: true;
  /** The workload makes sense without it, for a target that can't perform it. */
  readonly optional?: true;
  /**
   * Turns what the target returned into the result that the history records. Throws if that can't be a result. Absent:
   * a `readOnly` operation has what the target returned, any other its own argument.
   */
  result?(answer: unknown, operation: ClientOperation): unknown;
}

/** How the last operation of a client ended. */
export interface LastOutcome {
  readonly f: string;
  readonly key: string | undefined;
  readonly type: 'ok' | 'fail';
  readonly value: unknown;
}

/** What a workload's `next` may use to choose an operation. */
export interface NextContext {
  readonly random: Random;
  /** How many operations came before this one. */
  readonly index: number;
  /** The client's own last operation. `undefined`: it has none yet, or nobody knows how that one ended. */
  readonly last: LastOutcome | undefined;
}

/** The argument of `defineWorkload`. */
export interface WorkloadDefinition {
  readonly name: string;
  /** One sentence. */
  readonly description: string;
  /** By name. */
  readonly operations: Readonly<Record<string, OperationRules>>;
  /** Returns the next operation. It depends only on its argument: the same seed must give the same operations. */
  next(context: NextContext): NextOperation;
  /**
   * Operations after the faults, one after the other, once the target is quiet. Each is repeated until it has
   * succeeded.
   */
  readonly last?: readonly LastOperation[];
  /** What has to be there before the first operation. The `setup` of a target gets it. */
  readonly initial?: unknown;
  /** Names of the checkers that can judge it, for readers. Every checker that finds its operations judges them. */
  readonly checkers?: readonly string[];
  /** Operations a second. Default: 50. */
  readonly rate?: number;
  /** How many clients perform them. Default: 10. */
  readonly clients?: number;
  /** An operation that takes longer has an unknown outcome. Default: 5000. */
  readonly deadlineMs?: number;
}

interface State {
  readonly random: Random;
  readonly index: number;
  readonly last: ReadonlyMap<Process, LastOutcome>;
}

export function workloadFrom(definition: WorkloadDefinition): Workload {
  const {
    name,
    description,
    operations,
    initial,
    last,
    checkers = [],
    rate = 50,
    clients = 10,
    deadlineMs = 5000,
  } = definition;
  return withLoad({
    name,
    description,
    checkers,
    defaults: { ratePerSecond: rate, concurrency: clients, opDeadlineMs: deadlineMs },
    functions: Object.fromEntries(Object.entries(operations).map(([f, rules]) => [f, meaningOf(f, rules)])),
    ...(initial === undefined ? {} : { initial }),
    operations: (seed, keySuffix = '') =>
      endless(definition, createRandom(seed, `workload/${name}/operations`), keySuffix),
    ...(last === undefined
      ? {}
      : {
          lastOperations: (keySuffix) =>
            concat(...last.map((operation) => untilDone(operation, (next) => withSuffix(next, keySuffix)))),
        }),
  });
}

function meaningOf(f: string, { readOnly, optional, result }: OperationRules): WorkloadFunction {
  const usual = (answer: unknown, { value }: ClientOperation): unknown => {
    if (readOnly !== true) return value;
    if (answer === undefined) throw new Error(`${f} returned nothing; return null if there is nothing`);
    return answer;
  };
  return {
    ...(readOnly === true ? { pure: true } : { mustBeDone: true }),
    ...(optional === true ? { dispensable: true } : {}),
    result: result ?? usual,
  };
}

function endless(definition: WorkloadDefinition, random: Random, keySuffix: string): Generator {
  return unfold<State>({
    state: { random, index: 0, last: new Map() },
    draw: (state, { free }) => {
      const own = state.random.clone();
      const template = definition.next({ random: own, index: state.index, last: state.last.get(free[0] ?? -1) });
      return { template: withSuffix(template, keySuffix), next: { ...state, random: own, index: state.index + 1 } };
    },
    learn: (state, event) => learn(state, event, keySuffix),
  });
}

function learn(state: State, { process, type, f, key, value }: Operation, keySuffix: string): State {
  if (type === 'invoke') return state;
  const last = new Map(state.last);
  // After an unknown outcome, the client goes on with another process number.
  if (type === 'info') last.delete(process);
  else last.set(process, { f, type, value, key: key?.slice(0, key.length - keySuffix.length) });
  return { ...state, last };
}

function withSuffix({ f, value, key }: NextOperation, suffix: string): OperationTemplate {
  return { f, value, ...(key === undefined ? {} : { key: `${key}${suffix}` }) };
}
