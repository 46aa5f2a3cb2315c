/**
 * Checks the definition of linearizability by brute force: is there an order of the operations that the model accepts,
 * in which each takes effect between its invocation and its completion? It shares only the models with the checker, so
 * that the two can't have the same bug. For histories of up to a dozen operations.
 */
import type { Operation } from '../../../core/history/index.ts';
import { type Call, type Model, REJECTED, UNKNOWN_OUTPUT } from '../../models/index.ts';

interface Interval {
  readonly call: Call;
  readonly from: number;
  readonly to: number;
  readonly required: boolean;
  readonly process: Operation['process'];
  /** Its place among the invocations. */
  readonly place: number;
}

function intervals(operations: readonly Operation[]): Interval[] {
  const found: Interval[] = [];
  for (const [position, invoke] of operations.entries()) {
    if (invoke.type !== 'invoke' || invoke.process === 'nemesis') continue;
    const end = operations.slice(position + 1).find((other) => other.process === invoke.process);
    const process = invoke.client ?? invoke.process;
    const place = position;
    const key = invoke.key === undefined ? {} : { key: invoke.key };
    if (end?.type === 'fail') continue;
    if (end?.type === 'ok') {
      found.push({
        call: { f: invoke.f, ...key, input: invoke.value, output: answerOf(invoke, end) },
        from: invoke.time,
        to: end.time,
        required: true,
        process,
        place,
      });
    } else {
      found.push({
        call: { f: invoke.f, ...key, input: invoke.value, output: UNKNOWN_OUTPUT },
        from: invoke.time,
        to: Number.POSITIVE_INFINITY,
        required: false,
        process,
        place,
      });
    }
  }
  return found;
}

/** An append that repeats its argument reports no offset. */
export function answerOf({ f, value }: Operation, end: Operation): unknown {
  return f === 'append' && end.value === value ? null : end.value;
}

const isEarlierOfSameClient = (other: Interval, next: Interval): boolean =>
  other.required && other.process === next.process && other.place < next.place;

export function oracle<S>(operations: readonly Operation[], model: Model<S>, initial?: unknown): boolean {
  const all = intervals(operations);
  const explore = (left: readonly Interval[], states: ReadonlyMap<string | undefined, S>): boolean => {
    if (!left.some((interval) => interval.required)) return true;
    return left.some((next) => {
      // An operation that completed strictly before the invocation of `next` has to take effect first, and so has an
      // earlier one of its client.
      if (left.some((other) => other.to < next.from || isEarlierOfSameClient(other, next))) return false;
      const part = model.partition === undefined ? next.call.key : model.partition(next.call);
      const state = states.has(part) ? (states.get(part) as S) : model.init(initial);
      const after = model.step(state, next.call);
      if (after === REJECTED) return false;
      return explore(
        left.filter((other) => other !== next),
        new Map(states).set(part, after),
      );
    });
  };
  return explore(all, new Map());
}
