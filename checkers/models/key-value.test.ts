import { describe, expect, it } from 'vitest';
import { keyValueStore, type Store } from './key-value.ts';
import type { Call, Specialization } from './model.ts';

const put = (key: string, input: string): Call => ({ f: 'put', key, input, output: null });
const get = (key: string, output: string): Call => ({ f: 'get', key, input: null, output });

/** Returns a function that names the store after some calls. */
function namer(known: readonly Call[]): (...calls: readonly Call[]) => string {
  const specialized = keyValueStore.specialize?.(known);
  const { model, stateFor } = specialized as Specialization<Store>;
  const empty = stateFor(keyValueStore.init(undefined));
  return (...calls) => model.canonical(calls.reduce((store, call) => model.step(store, call) as Store, empty));
}

describe('a store that is specialized for its calls', () => {
  const nameAfter = namer(['x', 'y', 'z'].flatMap((key) => [get(key, 'a'), get(key, 'b')]));

  it('has one name, however it came about', () => {
    expect(nameAfter(put('y', 'a'), put('z', 'b'))).toBe(nameAfter(put('z', 'a'), put('z', 'b'), put('y', 'a')));
    expect(nameAfter(put('y', 'a'), put('y', ''))).toBe(nameAfter());
    expect(nameAfter(put('y', 'never read'))).toBe(nameAfter(put('y', 'nor this')));
  });

  it('has another name if any key differs', () => {
    const values = ['', 'a', 'b', 'never read'];
    const names = values.flatMap((x) =>
      values.flatMap((y) => values.map((z) => nameAfter(put('x', x), put('y', y), put('z', z)))),
    );
    expect(new Set(names).size).toBe(values.length ** 3);
  });

  it('tells more values apart than one character can', () => {
    const values = Array.from({ length: 70_000 }, (_, number) => String(number));
    const nameWith = namer(values.map((value) => get('x', value)));
    expect(new Set(values.map((value) => nameWith(put('x', value)))).size).toBe(values.length);
  });
});
