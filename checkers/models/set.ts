/** A set: `add`, `remove`, `contains` (true or false) and `read` (a list of all elements). */
import { shortValue } from '../../core/history/index.ts';
import { canonical } from './canonical.ts';
import {
  type Call,
  describe,
  type GrowingAction,
  initialForms,
  type Model,
  REJECTED,
  UNKNOWN_OUTPUT,
} from './model.ts';

/** Canonical elements, sorted, so that two equal sets have equal lists. */
type Elements = readonly string[];

const sorted = (elements: Iterable<string>): Elements => [...new Set(elements)].sort();
const list = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);

export const set: Model<Elements> = {
  name: 'set',
  description: 'A set of values: add, remove, contains, read.',
  functions: ['add', 'remove', 'contains', 'read'],
  init: (initial) => sorted(list(initial).map(canonical)),
  initially: initialForms.list,
  step(elements, call) {
    switch (call.f) {
      case 'add':
        return elements.includes(canonical(call.input)) ? elements : sorted([...elements, canonical(call.input)]);
      case 'remove':
        return elements.filter((element) => element !== canonical(call.input));
      case 'contains':
        return call.output === UNKNOWN_OUTPUT || call.output === elements.includes(canonical(call.input))
          ? elements
          : REJECTED;
      default: {
        if (call.output === UNKNOWN_OUTPUT) return elements;
        return JSON.stringify(sorted(list(call.output).map(canonical))) === JSON.stringify(elements)
          ? elements
          : REJECTED;
      }
    }
  },
  canonical: (elements) => JSON.stringify(elements),
  describeState: (elements) => `{${elements.join(', ')}}`,
  describeCall: describe,
  nature: (call) => (call.f === 'contains' || call.f === 'read' ? 'read' : 'update'),
  alwaysFits: ({ f }) => f === 'add' || f === 'remove',
  growing: { order: 'set', as: asGrowing },
  // Elements are independent of each other, unless an operation reads all of them at once.
  finer: {
    without: ['read'],
    partition: ({ key, input }) => `${key === undefined ? '' : `${key}: `}${canonical(input)}`,
  },
  elements: {
    of: ({ f, input, output }) => (f === 'read' ? list(output) : [input]),
    only(call, element) {
      const name = canonical(element);
      if (call.f !== 'read') return canonical(call.input) === name ? call : undefined;
      if (call.output === UNKNOWN_OUTPUT) return undefined;
      return {
        ...call,
        f: 'contains',
        input: element,
        output: list(call.output).some((one) => canonical(one) === name),
      };
    },
  },
  problem(call) {
    if (call.output === UNKNOWN_OUTPUT) return undefined;
    if (call.f === 'read' && !Array.isArray(call.output))
      return `expected a read of a set to return a list, got ${shortValue(call.output)}`;
    if (call.f === 'contains' && typeof call.output !== 'boolean')
      return `expected contains to return true or false, got ${shortValue(call.output)}`;
    return undefined;
  },
};

function asGrowing({ f, input, output }: Call): GrowingAction | undefined {
  if (f === 'add') return { kind: 'insert', value: input };
  if (f === 'contains') return { kind: 'contains', value: input, isThere: output === true };
  return f === 'read' ? { kind: 'read', values: list(output), from: 0 } : undefined;
}
