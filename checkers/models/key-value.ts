/**
 * A key-value store of strings: `get`, `put` and `append`, with the key on the operation. At first every key is
 * missing. The model does not distinguish a missing key from an empty string: a get may return `null` or `''`, because
 * stores differ here. `keyValue` judges each key alone. That gives the same verdict (linearizability is local) and is
 * much faster. `keyValueStore` keeps all keys in one state, for histories that must be judged without partitions.
 */
import { shortValue } from '../../core/history/index.ts';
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
 * Replaces a value by `UNSEEN` if no get returned a string that begins with it. Appends only make a value longer, so no
 * later get can return it either.
 */
function seenBy(calls: readonly Call[]): (value: Value) => Value {
  const results = calls
    .flatMap(({ f, output }) =>
      f === 'get' && typeof contentOf(output) === 'string' ? [String(contentOf(output))] : [],
    )
    .sort();
  return (value) => {
    if (value === UNSEEN) return UNSEEN;
    let low = 0;
    for (let high = results.length; low < high;) {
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
      return next === REJECTED || next === value ? next : stateFor(next);
    };
    return { model: { ...keyValue, step }, stateFor };
  },
  asRegister(call): RegisterAction | undefined {
    if (call.f === 'put') return { kind: 'write', value: call.input };
    return call.f === 'get' && call.output !== UNKNOWN_OUTPUT
      ? { kind: 'read', value: contentOf(call.output) }
      : undefined;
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
  step: stepStore,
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

/** The new value of the call's key. `undefined`: it stays the same. */
function changedValue(
  store: Store,
  call: Call,
  valueFor: (key: string, value: Value) => Value,
): Value | typeof REJECTED | undefined {
  const key = call.key ?? '';
  const before = store.get(key) ?? valueFor(key, '');
  const stepped = stepValue(before, call);
  if (stepped === before) return undefined;
  const after = stepped === REJECTED ? REJECTED : valueFor(key, stepped);
  return after === before ? undefined : after;
}

function stepStore(store: Store, call: Call): Store | typeof REJECTED {
  const after = changedValue(store, call, (_, value) => value);
  return after === undefined || after === REJECTED ? (after ?? store) : new Map(store).set(call.key ?? '', after);
}

/**
 * A store that carries its canonical string, because the search needs that after every step. It has two characters for
 * each key.
 */
class NamedStore extends Map<string, Value> {
  name = '';
}

function specializeStore(calls: readonly Call[]): Specialization<Store> {
  const callsByKey = new Map<string, Call[]>();
  for (const call of calls) {
    const onKey = callsByKey.get(call.key ?? '');
    if (onKey === undefined) callsByKey.set(call.key ?? '', [call]);
    else onKey.push(call);
  }
  const keys = new Map([...callsByKey].map(([key, onKey], place) => [key, { at: 2 * place, merged: seenBy(onKey) }]));
  const valueFor = (key: string, value: Value): Value => keys.get(key)?.merged(value) ?? value;
  const codes = new Map<Value, string>();
  const codeOf = (value: Value): string => {
    const code = codes.get(value) ?? String.fromCharCode(codes.size & 0xffff, codes.size >>> 16);
    codes.set(value, code);
    return code;
  };
  const nameOf = (store: Store): string =>
    [...keys.keys()].map((key) => codeOf(store.get(key) ?? valueFor(key, ''))).join('');
  const canonicalOf = (store: Store): string => (store instanceof NamedStore ? store.name : nameOf(store));
  const step = (store: Store, call: Call): Store | typeof REJECTED => {
    const key = call.key ?? '';
    const after = changedValue(store, call, valueFor);
    if (after === undefined || after === REJECTED) return after ?? store;
    const next = new NamedStore();
    for (const other of store.keys()) next.set(other, store.get(other) as Value);
    const name = canonicalOf(store);
    const at = keys.get(key)?.at;
    next.name = at === undefined ? name : name.slice(0, at) + codeOf(after) + name.slice(at + 2);
    return next.set(key, after);
  };
  const stateFor = (store: Store): Store => new Map([...store].map(([key, value]) => [key, valueFor(key, value)]));
  return { model: { ...keyValueStore, step, canonical: canonicalOf }, stateFor };
}

function inOrder(store: Store): [string, Value][] {
  return [...store].filter(([, value]) => value !== '').sort(([a], [b]) => (a < b ? -1 : 1));
}
