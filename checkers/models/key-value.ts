/**
 * A key-value store of strings: `get`, `put` and `append`, with the key on the operation. At first every key is missing. The model does not
 * distinguish a missing key from an empty string: a get may return `null` or `''`, because stores differ here.
 * `keyValue` judges each key alone. That gives the same verdict (linearizability is local) and is much faster. `keyValueStore` keeps all
 * keys in one state, for histories that must be judged without partitions.
 */
import { shortValue } from '../../harness/history/index.ts';
import { canonical } from './canonical.ts';
import {
  type Call,
  describe,
  type Model,
  type Nature,
  REJECTED,
  type RegisterAction,
  type Specialization,
  UNKNOWN_OUTPUT,
} from './model.ts';

const functions = ['get', 'put', 'append'];

/** A value that no get of the history returned, and that no append can turn into a returned one. */
export const UNSEEN: unique symbol = Symbol('unseen');
export type Value = string | typeof UNSEEN;

/** The string that a get found. `null` means a missing key, which counts as an empty string. */
function contentOf(output: unknown): unknown {
  return output ?? '';
}

function stepValue(value: Value, call: Call): Value | typeof REJECTED {
  switch (call.f) {
    case 'put':
      return String(call.input);
    case 'append':
      return value === UNSEEN ? UNSEEN : value + String(call.input);
    default:
      return call.output === UNKNOWN_OUTPUT || contentOf(call.output) === value ? value : REJECTED;
  }
}

const alwaysFits = ({ f }: Call): boolean => f !== 'get';

function nature(call: Call): Nature {
  if (call.f === 'get' || (call.f === 'append' && call.input === '')) return 'read';
  return call.f === 'put' ? 'overwrite' : 'update';
}

function problem(call: Call): string | undefined {
  if (call.f !== 'get' && typeof call.input !== 'string')
    return `expected the input of ${call.f} to be a string, got ${shortValue(call.input)}`;
  return undefined;
}

/**
 * Replaces a value by `UNSEEN` if no get returned a string that begins with it. Appends only make a value longer, so no later get can
 * return it either.
 */
function seenBy(calls: readonly Call[]): (value: Value) => Value {
  const results = calls
    .flatMap(({ f, output }) => (f === 'get' && typeof contentOf(output) === 'string' ? [String(contentOf(output))] : []))
    .sort();
  return (value) => {
    if (value === UNSEEN) return UNSEEN;
    let low = 0;
    for (let high = results.length; low < high; ) {
      const middle = (low + high) >> 1;
      if ((results[middle] as string) < value) low = middle + 1;
      else high = middle;
    }
    return results[low]?.startsWith(value) ? value : UNSEEN;
  };
}

const describeValue = (value: Value): string => (value === UNSEEN ? 'a value that no get returned' : canonical(value));

export const keyValue: Model<Value> = {
  name: 'key-value',
  description: 'A key-value store of strings, each key by itself: get, put, append.',
  functions,
  init: (initial) => (typeof initial === 'string' ? initial : ''),
  initially: { form: 'a string, which every key holds at first', fits: (initial) => typeof initial === 'string' },
  step: stepValue,
  canonical: (value) => (value === UNSEEN ? '' : `=${value}`),
  describeState: describeValue,
  describeCall: describe,
  nature,
  alwaysFits,
  problem,
  specialize(calls) {
    const stateFor = seenBy(calls);
    const step = (value: Value, call: Call): Value | typeof REJECTED => {
      const next = stepValue(value, call);
      return next === REJECTED ? REJECTED : stateFor(next);
    };
    return { model: { ...keyValue, step }, stateFor };
  },
  asRegister(call): RegisterAction | undefined {
    if (call.f === 'put') return { kind: 'write', value: call.input };
    return call.f === 'get' && call.output !== UNKNOWN_OUTPUT ? { kind: 'read', value: contentOf(call.output) } : undefined;
  },
};

/** Key → value. A missing key is not in the map. */
export type Store = ReadonlyMap<string, Value>;

export const keyValueStore: Model<Store> = {
  name: 'key-value-store',
  description: 'A key-value store of strings, all keys in one state: get, put, append.',
  functions,
  init: initialStore,
  initially: { form: 'an object of strings by key, for example {"x":"a"}', fits: isStore },
  step: (store, call) => stepStore(store, call, (_, value) => value),
  canonical: (store) => JSON.stringify(inOrder(store).map(([key, value]) => (value === UNSEEN ? [key] : [key, value]))),
  describeState: (store) =>
    `{${inOrder(store)
      .map(([key, value]) => `${JSON.stringify(key)}: ${describeValue(value)}`)
      .join(', ')}}`,
  describeCall: describe,
  // A put changes one key only, so it does not overwrite the whole state.
  nature: (call) => (nature(call) === 'read' ? 'read' : 'update'),
  alwaysFits,
  problem,
  partition: () => undefined,
  specialize: specializeStore,
};

function isStore(initial: unknown): initial is Readonly<Record<string, string>> {
  return (
    typeof initial === 'object' &&
    initial !== null &&
    !Array.isArray(initial) &&
    Object.values(initial).every((value) => typeof value === 'string')
  );
}

function initialStore(initial: unknown): Store {
  if (!isStore(initial)) return new Map();
  return new Map(Object.entries(initial).map(([key, value]) => [key, value]));
}

function stepStore(store: Store, call: Call, valueFor: (key: string, value: Value) => Value): Store | typeof REJECTED {
  const key = call.key ?? '';
  const before = store.get(key) ?? valueFor(key, '');
  const stepped = stepValue(before, call);
  if (stepped === REJECTED) return REJECTED;
  const after = valueFor(key, stepped);
  if (after === before) return store;
  return new Map(store).set(key, after);
}

function specializeStore(calls: readonly Call[]): Specialization<Store> {
  const keys = [...new Set(calls.map((call) => call.key ?? ''))];
  const seen = new Map(keys.map((key) => [key, seenBy(calls.filter((call) => (call.key ?? '') === key))]));
  const valueFor = (key: string, value: Value): Value => seen.get(key)?.(value) ?? value;
  // Short numbers instead of the values themselves: the search needs the canonical string of a store at every step.
  const numbers = new Map<Value, number>();
  const numberOf = (value: Value): number => {
    const known = numbers.get(value);
    if (known !== undefined) return known;
    numbers.set(value, numbers.size);
    return numbers.size - 1;
  };
  const model: Model<Store> = {
    ...keyValueStore,
    step: (store, call) => stepStore(store, call, valueFor),
    canonical: (store) => keys.map((key) => numberOf(store.get(key) ?? valueFor(key, ''))).join(),
  };
  return { model, stateFor: (store) => new Map([...store].map(([key, value]) => [key, valueFor(key, value)])) };
}

function inOrder(store: Store): [string, Value][] {
  return [...store].filter(([, value]) => value !== '').sort(([a], [b]) => (a < b ? -1 : 1));
}
