/**
 * Finds writes that were answered with another value than they were given, such as write 3 → ok 4. The answer has two
 * possible meanings: it only confirms the write (with a version, a number of rows, or the previous value), or it is the
 * value that was really written. Likewise, any operation that was answered with `false` may not have happened.
 */
import { NEMESIS, type Operation } from '../../../core/history/index.ts';
import { fillIn, isAcknowledgement, isOpen } from '../../models/fill-in.ts';
import { canonical, type Model, sameValue } from '../../models/index.ts';
import { withAnsweredWrites } from '../../models/micro-operations.ts';
import { filledCas, isDenial, isRefusal, observing, writing } from './answers.ts';

/**
 * What an answer means if it doesn't just confirm: the operation wrote this value, found this value, or did not happen.
 */
export type OtherMeaning = 'written' | 'found' | 'refused';

export interface OtherValues {
  /** The history in which each such answer has its other meaning. */
  readonly operations: readonly Operation[];
  /** The first of these answers. */
  readonly first: { readonly invocation: Operation; readonly completion: Operation; readonly meaning: OtherMeaning };
  /**
   * Each answer also is one that usually confirms. So the other meaning counts only if the history would otherwise be
   * invalid.
   */
  readonly isUnlikely: boolean;
}

interface Found {
  readonly invokedAt: number;
  readonly completedAt: number;
  readonly meaning: OtherMeaning;
  /** For `written`: the argument that the operation really had. Absent: the whole answer. */
  readonly argument?: unknown;
  readonly isUnlikely?: boolean;
}

/** If one answer came back for this many different values, it is not the value that was written. */
const valuesOfOneAnswer = 3;

/** Returns nothing if every answer has one meaning only, as in almost all histories. */
export function otherValues<S>(operations: readonly Operation[], model: Model<S>): readonly OtherValues[] {
  const withValues = new Set([...writing, 'cas'].filter((f) => answersWithValue(model, f)));
  const functions = new Set(model.functions.filter((f) => !observing.has(f)));
  // In a collection that holds `false`, a removal can return it.
  if (model.collection !== undefined && operations.some(({ type, value }) => type === 'invoke' && isDenial(value)))
    for (const f of ['dequeue', 'pop']) functions.delete(f);
  const open: number[] = [];
  const found: Found[] = [];
  /** Third meanings of some answers. */
  const unlikely: Found[] = [];
  /**
   * Compare-and-sets that were answered with 0. `undefined`: another answer than 0 or 1 shows that these are no numbers
   * of changed rows.
   */
  let withoutRows: Found[] | undefined = [];
  let constant: unknown;
  let isConstant = true;
  for (let completedAt = 0; completedAt < operations.length; completedAt++) {
    const { process, type, f, value } = operations[completedAt] as Operation;
    if (type === 'invoke') {
      if (process !== NEMESIS) open[process] = completedAt;
      continue;
    }
    if (type !== 'ok' || value === null || value === undefined || process === NEMESIS || !functions.has(f)) continue;
    const invokedAt = open[process];
    if (invokedAt === undefined) continue;
    const input = (operations[invokedAt] as Operation).value;
    if (!withValues.has(f)) {
      const argument = f === 'txn' ? withAnsweredWrites(input, value) : undefined;
      if (argument !== undefined) found.push({ invokedAt, completedAt, meaning: 'written', argument });
      else if (isDenial(value) && !isEqual(input, value)) found.push({ invokedAt, completedAt, meaning: 'refused' });
      continue;
    }
    constant ??= value;
    isConstant &&= value === constant;
    if (f === 'cas') {
      if (value === 0)
        withoutRows?.push({ invokedAt, completedAt, meaning: 'refused', isUnlikely: isPartOf(input, value) });
      else if (value !== 1) withoutRows = undefined;
    }
    if (isEqual(input, value)) continue;
    const meaning = otherMeaning(f, input, value);
    if (meaning !== undefined) found.push({ invokedAt, completedAt, meaning });
    else if (f === 'write' && isWithin(input, value))
      found.push({ invokedAt, completedAt, meaning: 'written', isUnlikely: true });
    const argument = f === 'cas' ? withNewValue(input, value) : undefined;
    if (argument !== undefined)
      unlikely.push({ invokedAt, completedAt, meaning: 'written', argument, isUnlikely: true });
  }
  const refused = found.filter(({ meaning }) => meaning === 'refused');
  const named = found.filter(({ meaning }) => meaning !== 'refused');
  const inputs = new Set(named.map(({ invokedAt }) => canonical((operations[invokedAt] as Operation).value)));
  const confirms = constant !== undefined && isConstant && constant !== 0 && inputs.size >= valuesOfOneAnswer;
  // `false` may be a refusal although the other answers only confirm.
  const readings = confirms || named.length === 0 ? [refused] : [found, refused];
  return [...readings, withoutRows ?? [], unlikely].flatMap((answers) => withOtherMeaning(operations, answers));
}

/** The pair of a compare-and-set whose new value is open, if the answer is that value alone. */
function withNewValue(input: unknown, output: unknown): readonly unknown[] | undefined {
  if (!Array.isArray(input) || !isOpen(input[1]) || isPartOf(input, output) || filledCas(input, output) !== undefined)
    return undefined;
  const filled = fillIn(input[1], output);
  return filled === undefined ? undefined : [input[0], filled];
}

/** Lets an acquisition fail that returned `false` where the model expects a token. Such an answer can't confirm it. */
export function withoutRefusedLocks<S>(operations: readonly Operation[], { name }: Model<S>): readonly Operation[] {
  if (name !== 'fenced-mutex') return operations;
  return operations.map((one) =>
    one.type === 'ok' && one.f === 'acquire' && isDenial(one.value) ? { ...one, type: 'fail' } : one,
  );
}

function withOtherMeaning(operations: readonly Operation[], found: readonly Found[]): readonly OtherValues[] {
  const [first] = found;
  if (first === undefined) return [];
  const changed = [...operations];
  for (const { invokedAt, completedAt, meaning, argument } of found) {
    const [invocation, completion] = [operations[invokedAt], operations[completedAt]] as [Operation, Operation];
    if (meaning === 'refused') changed[completedAt] = { ...completion, type: 'fail' };
    else if (meaning === 'written') {
      changed[invokedAt] = { ...invocation, value: argument ?? completion.value };
      // The completion of a transaction also has the results of its reads.
      if (completion.f !== 'txn') changed[completedAt] = { ...completion, value: null };
    } else {
      changed[invokedAt] = { ...invocation, f: 'read', value: null };
      changed[completedAt] = { ...completion, f: 'read' };
    }
  }
  const [invocation, completion] = [operations[first.invokedAt], operations[first.completedAt]] as [
    Operation,
    Operation,
  ];
  const isUnlikely = found.every((one) => one.isUnlikely === true);
  return [{ operations: changed, first: { invocation, completion, meaning: first.meaning }, isUnlikely }];
}

/**
 * A counter answers an addition with the new count, and a string store answers an append with the new string or its
 * length.
 */
function answersWithValue<S>({ name, functions }: Model<S>, f: string): boolean {
  if (!functions.includes(f)) return false;
  return !(f === 'add' && name === 'counter') && !(f === 'append' && name.startsWith('key-value'));
}

/** Like `sameValue`, but fast for the usual answers: the same number, or the same pair of numbers. */
export function isEqual(input: unknown, output: unknown): boolean {
  if (input === output) return true;
  if (
    Array.isArray(input) &&
    Array.isArray(output) &&
    input.length === output.length &&
    input.every((part, at) => part === output[at])
  )
    return true;
  return typeof input === 'object' && typeof output === 'object' && sameValue(input, output);
}

function otherMeaning(f: string, input: unknown, output: unknown): OtherMeaning | undefined {
  if (f === 'cas') return otherMeaningOfCas(input, output);
  if (output === false || (isDenial(output) && input !== null && !haveSameForm(input, output))) return 'refused';
  // Any other answer to an open invocation has one meaning: see `readAnswer`.
  if (isOpen(input)) return undefined;
  // A log may answer with an offset.
  if (isAcknowledgement(output) || (f === 'append' && typeof output === 'number')) return undefined;
  return haveSameForm(input, output) ? 'written' : undefined;
}

/** Some recorders answer a compare-and-set with the value that it found, even if it was not the expected one. */
function otherMeaningOfCas(input: unknown, output: unknown): OtherMeaning | undefined {
  if (!Array.isArray(input) || isAcknowledgement(output) || isRefusal(input, output)) return undefined;
  if (filledCas(input, output) !== undefined) return undefined;
  if (haveSameForm(input, output)) return 'written';
  return isPartOf(input, output) || !input.some((part) => haveSameForm(part, output)) ? undefined : 'found';
}

const isPartOf = (input: unknown, value: unknown): boolean =>
  Array.isArray(input) && input.some((part) => sameValue(part, value));

/**
 * Is the input a part of the answer? Then the rest may be a version that belongs to the value, or a remark of the
 * recorder.
 */
function isWithin(input: unknown, answer: unknown): boolean {
  if (typeof answer !== 'object' || answer === null || isEqual(input, answer)) return false;
  if (typeof input !== 'object' || input === null) return Object.values(answer).includes(input);
  const parts = new Map(Object.entries(answer));
  return (
    !Array.isArray(input) &&
    Object.entries(input).every(([name, part]) => parts.has(name) && sameValue(parts.get(name), part))
  );
}

/** Could both be values of the same object? A number can't replace a text. */
function haveSameForm(a: unknown, b: unknown): boolean {
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return typeof a === typeof b;
  if (Array.isArray(a) || Array.isArray(b)) return Array.isArray(a) && Array.isArray(b) && a.length === b.length;
  return Object.keys(a).sort().join('\n') === Object.keys(b).sort().join('\n');
}
