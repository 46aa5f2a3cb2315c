/**
 * A counter. `add` and `inc` add their input, `dec` subtracts it, `read` returns the count. Without an input, `inc` and
 * `dec` count by one.
 */
import { shortValue } from '../../core/history/index.ts';
import { type Call, describe, initialForms, type Model, REJECTED, UNKNOWN_OUTPUT } from './model.ts';

/** How much the call adds. */
export function amountOf({ f, input }: Call): number {
  if (f === 'add') return Number(input);
  const by = typeof input === 'number' ? input : 1;
  return f === 'dec' ? -by : by;
}

export const counter: Model<number> = {
  name: 'counter',
  description: 'A counter: add, inc, dec, read.',
  functions: ['add', 'inc', 'dec', 'read'],
  init: (initial) => (typeof initial === 'number' ? initial : 0),
  initially: initialForms.number,
  step(count, call) {
    if (call.f === 'read') return call.output === UNKNOWN_OUTPUT || call.output === count ? count : REJECTED;
    return count + amountOf(call);
  },
  canonical: String,
  describeState: String,
  describeCall: describe,
  nature: (call) => (call.f === 'read' || amountOf(call) === 0 ? 'read' : 'update'),
  alwaysFits: ({ f }) => f !== 'read',
  counting: {
    as(call) {
      if (call.f !== 'read') return { kind: 'add', amount: amountOf(call) };
      return typeof call.output === 'number' ? { kind: 'read', total: call.output } : undefined;
    },
  },
  problem: (call) =>
    call.f === 'add' && !Number.isFinite(call.input)
      ? `expected the input of add to be a number, got ${shortValue(call.input)}`
      : undefined,
};
