/**
 * Finds the value in what a recorder wrote down for a read. Some recorders keep the whole response, such as
 * `{"value":3}` or the rows `[3]`, and some have a word such as "nil" for no value. This can only help: a value that no
 * operation wrote would be a violation.
 */
import { type Operation, shortValue } from '../../../../core/history/index.ts';

export interface Normalised {
  readonly operations: readonly Operation[];
  /** What was changed, for the user. */
  readonly notes: readonly string[];
}

/** Only for registers. In other models, a read can return a list or an object. */
export function normaliseReads(operations: readonly Operation[], initial: unknown): Normalised {
  const isOdd = ({ type, f, value }: Operation): boolean =>
    type === 'ok' && f === 'read' && ((typeof value === 'object' && value !== null) || isNothing(value));
  if (!operations.some(isOdd)) return { operations, notes: [] };
  const written = [...writtenValues(operations, 'read'), initial];
  const unwrapped = unwrap(operations, written, 'read');
  const words = new Set(written);
  const missing = new Set<string>();
  const plain = unwrapped.operations.map((operation) => {
    const { type, f, value } = operation;
    if (type !== 'ok' || f !== 'read' || !isNothing(value) || words.has(value)) return operation;
    missing.add(JSON.stringify(value));
    return { ...operation, value: null };
  });
  if (missing.size === 0) return unwrapped;
  return {
    operations: plain,
    notes: [
      ...unwrapped.notes,
      `A read that returned ${[...missing].join(' or ')} counts as a read of null, because no operation wrote that.`,
    ],
  };
}

/**
 * For other models whose function `reads` returns a single value. `initial`: the values that the object holds at first.
 */
export function unwrappedReads(
  operations: readonly Operation[],
  reads: string,
  initial: readonly unknown[] = [],
): Normalised {
  const isWrapped = ({ type, f, value }: Operation): boolean =>
    type === 'ok' && f === reads && typeof value === 'object' && value !== null;
  return operations.some(isWrapped)
    ? unwrap(operations, [...writtenValues(operations, reads), ...initial], reads)
    : { operations, notes: [] };
}

/** Some recorders know a value only when the operation has ended. Otherwise the result of a write only confirms it. */
function writtenValues(operations: readonly Operation[], reads: string): readonly unknown[] {
  const writes = operations.filter(({ f }) => f !== reads);
  const isOpen = writes.some(({ type, value }) => type === 'invoke' && value === null);
  return writes
    .filter(({ type }) => type === 'invoke' || (isOpen && type === 'ok'))
    .flatMap(({ f, value }) => (f === 'cas' && Array.isArray(value) ? (value as readonly unknown[]) : [value]));
}

const isNothing = (value: unknown): boolean =>
  typeof value === 'string' && /^(?:nil|null|none|undefined|)$/i.test(value);

/** Takes the value out of each read, if all reads have the same form and no written value has it. */
function unwrap(operations: readonly Operation[], written: readonly unknown[], reader: string): Normalised {
  const reads = operations
    .filter(({ type, f, value }) => type === 'ok' && f === reader && value !== null)
    .map(({ value }) => value);
  const form = forms(reads).find(
    (one) => reads.every(one.has) && !written.some((value) => typeof value === 'object' && value !== null),
  );
  if (form === undefined) return { operations, notes: [] };
  return {
    operations: operations.map((operation) => {
      const { type, f, value } = operation;
      return type === 'ok' && f === reader && value !== null
        ? { ...operation, value: form.valueIn(value) ?? null }
        : operation;
    }),
    notes: [`All reads returned ${form.name}. The value in it was judged.`],
  };
}

interface Form {
  readonly name: string;
  has(value: unknown): boolean;
  valueIn(value: unknown): unknown;
}

function forms([first]: readonly unknown[]): readonly Form[] {
  if (typeof first !== 'object' || first === null) return [];
  if (Array.isArray(first)) {
    const has = (value: unknown): boolean => Array.isArray(value) && value.length <= 1;
    return [{ name: 'a list with at most one value', has, valueIn: (value) => (value as readonly unknown[])[0] }];
  }
  const names = Object.keys(first);
  const name = names.length === 1 ? names[0] : names.find((one) => one === 'value');
  if (name === undefined) return [];
  const has = (value: unknown): boolean =>
    typeof value === 'object' && value !== null && !Array.isArray(value) && Object.hasOwn(value, name);
  return [
    {
      name: `an object with ${shortValue(name)}`,
      has,
      valueIn: (value) => (value as Readonly<Record<string, unknown>>)[name],
    },
  ];
}
