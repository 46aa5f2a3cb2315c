/**
 * Finds writes whose value the recorder never learned. Some recorders know a value, or its version, only when the
 * operation has ended. Without an outcome they never learn it. So such a write can explain a value that no other
 * operation wrote.
 */
import { NEMESIS, type Operation, type Process } from '../../../core/history/index.ts';
import { isOpen } from '../../models/fill-in.ts';
import { canonical, type Model, sameValue } from '../../models/index.ts';
import { completedTransaction, isOpenTransaction } from '../../models/micro-operations.ts';
import { isOpenCas, readAnswer, writing } from './answers.ts';

export interface OpenValues {
  /**
   * Each unknown value has become one that was read and that nobody else wrote. If this history is valid, so is the
   * recorded one.
   */
  readonly guessed: readonly Operation[];
  /**
   * Each such write may have written all values that were read. If even this has no linearization, the recorded history
   * has none. Absent: there are too many values, or the model adds the value to others.
   */
  readonly loose?: readonly Operation[];
  /** The first of these writes. */
  readonly first: Operation;
  /** No other write shows whether this recorder leaves values open, or really writes null. */
  readonly mayBeNull: boolean;
}

interface OpenWrite {
  readonly position: number;
  readonly invocation: Operation;
  completedAt?: number;
}

interface Seen {
  readonly key: string | undefined;
  readonly value: unknown;
  readonly position: number;
}

const reading: ReadonlySet<string> = new Set(['read', 'get', 'dequeue', 'pop']);
/** With more of these writes for more values, judging all combinations would take too long. */
const mostCombinations = 10_000;

/** Returns nothing if the recorder knew every value from the beginning, as almost all do. */
export function openValues<S>(operations: readonly Operation[], model: Model<S>): OpenValues | undefined {
  if (!operations.some(isOpenWrite)) return undefined;
  const { writes, seen, written, mayBeNull } = survey(operations, model);
  const [first] = writes;
  if (first === undefined) return undefined;
  const loose = writes.every(({ invocation }) => putsInPlace(invocation, model))
    ? loosen(operations, writes, seen, model)
    : undefined;
  return {
    guessed: guess(operations, writes, seen, written),
    first: first.invocation,
    mayBeNull,
    ...(loose === undefined ? {} : { loose }),
  };
}

/** A value that was added to a number or a text can't be read by itself. */
function putsInPlace<S>({ f, key, value }: Operation, { name, asRegister, collection }: Model<S>): boolean {
  if (f === 'cas') return Array.isArray(value) && !isOpen(value[0]);
  if (asRegister !== undefined) return asRegister({ f, key, input: value, output: null })?.kind === 'write';
  return collection !== undefined || name === 'set' || name === 'append-log';
}

export function isOpenWrite({ type, f, value }: Operation): boolean {
  if (type !== 'invoke') return false;
  if (f === 'cas') return isOpenCas(value);
  return f === 'txn' ? isOpenTransaction(value) : f !== 'read' && isOpen(value) && writing.has(f);
}

/** Did any completion name a value that its invocation left open, or could it have? */
export function namesValuesLater<S>(operations: readonly Operation[], model: Model<S>): boolean {
  if (!operations.some(isOpenWrite)) return false;
  const { areNamedLater, mayBeNull } = survey(operations, model);
  return areNamedLater || mayBeNull;
}

/**
 * The argument with which this write would have left the value behind. `undefined`: it can't, or the value doesn't tell
 * the argument.
 */
function argumentFor({ f, value: open }: Operation, value: unknown): unknown {
  if (f === 'cas') return Array.isArray(open) && fits(open[1], value) ? [open[0], value] : undefined;
  return f !== 'txn' && fits(open, value) ? value : undefined;
}

interface Survey {
  /** The writes with an open value and an unknown outcome. Empty if other writes show that null is a value here. */
  readonly writes: readonly OpenWrite[];
  readonly seen: readonly Seen[];
  /** Keys and values that are known to have been written. */
  readonly written: ReadonlySet<string>;
  readonly areNamedLater: boolean;
  readonly mayBeNull: boolean;
}

function survey<S>(operations: readonly Operation[], model: Model<S>): Survey {
  const pending = new Map<Process, OpenWrite>();
  const writes = new Set<OpenWrite>();
  const seen: Seen[] = [];
  const written = new Set<string>();
  let areNamedLater = false;
  /** Some write shows that this recorder knows its values from the beginning, or that it writes null. */
  let areKnownAtOnce = false;
  for (const [position, operation] of operations.entries()) {
    const { process, type, f, value } = operation;
    if (process === NEMESIS) continue;
    if (type === 'invoke') {
      const write = { position, invocation: operation };
      pending.set(process, write);
      areKnownAtOnce ||= (writing.has(f) || f === 'cas' || f === 'txn') && !isOpenWrite(operation);
      if (isOpenWrite(operation)) writes.add(write);
      else if (writing.has(f)) written.add(nameOf(operation.key, value));
      else if (f === 'cas' && Array.isArray(value)) written.add(nameOf(operation.key, value[1]));
      continue;
    }
    const write = pending.get(process);
    pending.delete(process);
    if (write === undefined) continue;
    const { invocation } = write;
    const key = invocation.key ?? operation.key;
    if (type === 'info') write.completedAt = position;
    else writes.delete(write);
    if (type !== 'ok') continue;
    areKnownAtOnce ||= isOpenWrite(invocation);
    if (f === 'txn') {
      areNamedLater ||= isOpenWrite(invocation) && !isOpenTransaction(completedTransaction(invocation.value, value));
    } else if (isOpenWrite(invocation)) {
      const { input } = readAnswer({ f, key, input: invocation.value, output: value });
      areNamedLater ||= !sameValue(input, invocation.value);
      const isPair = f === 'cas' && Array.isArray(input);
      written.add(nameOf(key, isPair ? input[1] : input));
      if (isPair) seen.push({ key, value: input[0], position });
    } else if (reading.has(f)) for (const one of valuesIn(value, model)) seen.push({ key, value: one, position });
    else if (f === 'cas' && Array.isArray(invocation.value)) seen.push({ key, value: invocation.value[0], position });
  }
  const mayBeNull = !areKnownAtOnce && writes.size > 0;
  return { writes: areNamedLater || mayBeNull ? [...writes] : [], seen, written, areNamedLater, mayBeNull };
}

const nameOf = (key: string | undefined, value: unknown): string => `${key ?? ''}\n${canonical(value)}`;

/** A set or a log returns a list of values. */
const valuesIn = <S>(value: unknown, { asRegister, collection }: Model<S>): readonly unknown[] =>
  asRegister === undefined && collection === undefined && Array.isArray(value) ? value : [value];

/**
 * Gives each value that nobody else wrote to the earliest write that can have written it. Writes without a value are
 * left out.
 */
function guess(
  operations: readonly Operation[],
  writes: readonly OpenWrite[],
  seen: readonly Seen[],
  written: ReadonlySet<string>,
): readonly Operation[] {
  const explained = new Set(written);
  const free = new Set(writes);
  const guessed = [...operations];
  for (const { key, value, position } of seen) {
    const name = nameOf(key, value);
    if (explained.has(name)) continue;
    const write = [...free].find(
      (one) =>
        one.position < position && one.invocation.key === key && argumentFor(one.invocation, value) !== undefined,
    );
    if (write === undefined) continue;
    explained.add(name);
    free.delete(write);
    guessed[write.position] = { ...write.invocation, value: argumentFor(write.invocation, value) };
  }
  for (const write of free) leaveOut(guessed, write);
  return guessed;
}

/** Operations of the nemesis are not judged, and the positions of all others stay the same. */
function leaveOut(operations: Operation[], { position, completedAt }: OpenWrite): void {
  for (const at of completedAt === undefined ? [position] : [position, completedAt])
    operations[at] = { ...(operations[at] as Operation), process: NEMESIS };
}

/** Lets a client of its own write each value that the write can have written. */
function loosen<S>(
  operations: readonly Operation[],
  writes: readonly OpenWrite[],
  seen: readonly Seen[],
  { asRegister }: Model<S>,
): readonly Operation[] | undefined {
  const values = [...new Map(seen.map((one) => [nameOf(one.key, one.value), one])).values()];
  if (values.length * writes.length > mostCombinations) return undefined;
  let next = operations.reduce((largest, { process }) => Math.max(largest, Number(process) || 0), 0) + 1;
  const added = new Map<number, readonly Operation[]>();
  for (const { position, invocation } of writes) {
    const possible = values.filter(
      ({ key, value }) => key === invocation.key && argumentFor(invocation, value) !== undefined,
    );
    added.set(
      position,
      possible.map(({ value }) => ({ ...invocation, process: next++, value: argumentFor(invocation, value) })),
    );
  }
  const rest = [...operations];
  // In a register, a value that was never read can be the reason why a compare-and-set failed.
  if (asRegister === undefined) for (const write of writes) leaveOut(rest, write);
  return rest.flatMap((operation, position) => [...(added.get(position) ?? []), operation]);
}

/** Can this value have taken the place of one that the invocation left open? */
function fits(open: unknown, value: unknown): boolean {
  if (open === null || open === undefined) return value !== null && value !== undefined;
  if (typeof open !== 'object' || typeof value !== 'object' || value === null) return sameValue(open, value);
  const parts = new Map(Object.entries(value));
  return (
    parts.size === Object.keys(open).length && Object.entries(open).every(([name, part]) => fits(part, parts.get(name)))
  );
}
