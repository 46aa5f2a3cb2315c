/**
 * Finds the functions of the model in a history whose recorder gave them other names, such as `compare-and-set`,
 * `register/write` or `GET`.
 */
import type { Operation } from '../../../../core/history/index.ts';

/** Words for the same function. Which of them is meant depends on the model. */
const sameFunction: readonly (readonly string[])[] = [
  ['read', 'get', 'load'],
  ['write', 'put', 'set', 'store'],
  ['cas', 'compareandset', 'compareandswap', 'compareandexchange'],
  ['acquire', 'lock'],
  ['release', 'unlock'],
  ['enqueue', 'offer'],
  ['dequeue', 'poll'],
  ['add', 'insert'],
  ['inc', 'incr', 'increment'],
  ['dec', 'decr', 'decrement'],
];

export function normaliseFunctions(
  operations: readonly Operation[],
  functions: readonly string[],
): readonly Operation[] {
  const names = new Map(functions.map((name) => [name, name]));
  const nameOf = (f: string): string => {
    const known = names.get(f);
    if (known !== undefined) return known;
    const found = functionNamed(f, functions) ?? f;
    names.set(f, found);
    return found;
  };
  if (!operations.some(({ f, value }) => nameOf(f) !== f || (f === 'cas' && casArgument(value) !== undefined)))
    return operations;
  return operations.map((operation) => {
    const f = nameOf(operation.f);
    const value = f === 'cas' ? (casArgument(operation.value) ?? operation.value) : operation.value;
    return { ...operation, f, value };
  });
}

function functionNamed(given: string, functions: readonly string[]): string | undefined {
  const word = given
    .replace(/^.*[/.:]/, '')
    .replace(/[^\p{L}]/gu, '')
    .toLowerCase();
  if (functions.includes(word)) return word;
  return sameFunction.find((names) => names.includes(word))?.find((name) => functions.includes(name));
}

const expectedNames = ['expected', 'expect', 'old', 'from'];
const newNames = ['new', 'value', 'to', 'update'];

/** `{"expected": 1, "new": 2}` → `[1, 2]`. */
function casArgument(value: unknown): readonly [unknown, unknown] | undefined {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return undefined;
  const names = Object.keys(value);
  const [expected, next] = [expectedNames, newNames].map((words) =>
    names.find((name) => words.includes(name.toLowerCase())),
  );
  if (names.length !== 2 || expected === undefined || next === undefined) return undefined;
  const members = value as Readonly<Record<string, unknown>>;
  return [members[expected], members[next]];
}
