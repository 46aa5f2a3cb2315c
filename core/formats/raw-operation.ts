/** The fields that a reader finds in one entry of a file, and their conversion to an `Operation`. */
import type { Operation, OperationError, OperationType, Process } from '../history/operation.ts';
import { NEMESIS } from '../history/operation.ts';
import { Sequence } from './sequence.ts';
import { textOf } from './text-of.ts';
import type { TimeUnit } from './times.ts';

/** An error in a history file. The message has the line number and what was expected there. */
export class HistoryFormatError extends Error {
  /** The line number, from 1. */
  readonly line: number;
  /** The message without the line number. */
  readonly problem: string;
  /** The two halves of a problem of the form "expected …, got …". */
  readonly expected: string | undefined;
  readonly got: string | undefined;

  /** `text`: what was expected if `got` is given, or else the whole problem. */
  constructor(line: number, text: string, got?: string) {
    const problem = got === undefined ? text : `expected ${text}, got ${got}`;
    super(`Line ${line}: ${problem}`);
    this.name = 'HistoryFormatError';
    this.line = line;
    this.problem = problem;
    this.expected = got === undefined ? undefined : text;
    this.got = got;
  }
}

/**
 * The fields of an entry before validation. A time with more digits than a double has is a bigint, or text if it has a
 * fraction.
 */
export interface RawOperation {
  readonly index?: unknown;
  readonly time?: unknown;
  readonly process?: unknown;
  readonly type?: unknown;
  readonly f?: unknown;
  readonly value?: unknown;
  readonly error?: unknown;
  readonly node?: unknown;
  readonly key?: unknown;
  readonly intended?: unknown;
  /** The argument and the result, if the entry has separate fields for them. */
  readonly input?: unknown;
  readonly output?: unknown;
  /** The times at which a whole operation began and ended, if the entry describes both. */
  readonly call?: unknown;
  readonly return?: unknown;
  /**
   * The word or the HTTP status that says how the operation ended, if `type` says something else: the function, or only
   * that it returned.
   */
  readonly status?: unknown;
  /**
   * The type comes from a word such as `error`. Unlike `fail` and `info`, recorders also use that for a missing key.
   */
  readonly isTypeVague?: true;
  /** `true` or `false`, from a field such as `ok`. */
  readonly succeeded?: unknown;
  /** Present if a field such as `unknown` or `timed_out` is true. */
  readonly gaveUp?: unknown;
  /** The names and values of fields that the reader doesn't use, but that may hold the result or the outcome. */
  readonly others?: OtherFields;
  /** The names of `call` and `return` state different units. */
  readonly hasTwoUnits?: true;
  /** The unit that the name of a time states. Absent: nanoseconds, unless the times look like another unit. */
  readonly timeUnit?: TimeUnit;
}

type OtherFields = readonly (readonly [name: string, value: unknown])[];

/** The fields of a completion as the file has them, if their meaning depends on the other entries. */
export interface Remark {
  readonly value: unknown;
  readonly output: unknown;
  readonly others: OtherFields | undefined;
  /** A field states that the operation ended as `ok`. Otherwise that is only the default. */
  readonly saysOk: boolean;
  /** A field such as `ok` is false, and no other field says how the operation ended. */
  readonly isBareFailure?: true;
  /** The status of the operation, if that is a number. */
  readonly code?: number | undefined;
  /** The error of an operation that did not succeed. */
  readonly reason?: unknown;
}

export interface LocatedOperation {
  readonly raw: RawOperation;
  readonly line: number;
  readonly remark?: Remark;
}

type Mutable<T> = { -readonly [Name in keyof T]: T[Name] };

const types: ReadonlySet<unknown> = new Set<OperationType>(['invoke', 'ok', 'fail', 'info']);

/**
 * Converts raw operations to `Operation` objects. If indexes or times are missing, it uses the position. Times that are
 * too large for a double (nanoseconds since 1970) are counted from the first one.
 */
export class OperationBuilder {
  readonly operations: Operation[] = [];
  /** Position → line. */
  readonly lines: number[] = [];
  readonly sequence = new Sequence();
  #indexed = 0;
  readonly #names = new Map<string, number>();
  /** Position → a time with more digits than a double has. */
  readonly exactTimes = new Map<number, string>();
  timeUnit: TimeUnit | undefined;
  #timed: boolean | undefined;
  /** Times are counted from this one. Absent: they are small enough. */
  #base: bigint | undefined;

  /** Entries of the nemesis that stand before the first one of a client. `undefined`: that one has come. */
  #beforeClients: LocatedOperation[] | undefined = [];
  #clientsHave = { time: false, index: false };

  /**
   * An entry of the nemesis is left out if it differs from those of the clients in having a time or an index. It must
   * not change their order.
   */
  add(raw: RawOperation, line: number): void {
    if (raw.process !== NEMESIS) {
      if (this.#beforeClients !== undefined) this.#beginWith(raw);
      this.#append(raw, line);
    } else if (this.#beforeClients !== undefined) this.#beforeClients.push({ raw, line });
    else if (hasTime(raw) === this.#clientsHave.time && hasIndex(raw) === this.#clientsHave.index)
      this.#append(raw, line);
  }

  /** Call this after the last entry. */
  end(): void {
    const [first] = this.#beforeClients ?? [];
    if (first !== undefined) this.#beginWith(first.raw);
    this.#numberClients();
  }

  #beginWith(first: RawOperation): void {
    const waiting = this.#beforeClients ?? [];
    this.#beforeClients = undefined;
    this.#clientsHave = { time: hasTime(first), index: hasIndex(first) };
    for (const { raw, line } of waiting) this.add(raw, line);
  }

  #append(raw: RawOperation, line: number): void {
    const position = this.operations.length;
    const { type, value = null, error, node, key, intended } = raw;
    const f = raw.f ?? (type === 'invoke' ? undefined : this.invokedBy(raw.process, line)?.f);
    if (!types.has(type))
      throw new HistoryFormatError(
        line,
        'type to be invoke, ok, fail or info',
        type === undefined ? 'an entry without a type' : show(type),
      );
    if (typeof f !== 'string') throw new HistoryFormatError(line, 'f to name a function', show(f));
    const time = this.#time(raw.time, position, line);
    this.timeUnit ??= raw.timeUnit;
    const isIndexed = hasIndex(raw);
    if (isIndexed) this.#indexed++;
    const index = isIndexed ? (raw.index as number) : position;
    const process = this.#processOf(raw.process, line);
    // An absent field must not be there at all, and spreads would take several times as long.
    const operation: Mutable<Operation> = { index, time, process, type: type as OperationType, f, value };
    if (error !== undefined && error !== null) operation.error = errorOf(error);
    if (typeof node === 'string') operation.node = node;
    if (key !== undefined && key !== null) operation.key = typeof key === 'string' ? key : textOf(key);
    if (typeof intended === 'number') operation.intended = intended;
    this.operations.push(operation);
    this.lines.push(line);
    this.sequence.add(index, time, process, f);
  }

  /** How many operations have an `index` in the file. */
  get indexes(): 'all' | 'some' | 'none' {
    return this.#indexed === 0 ? 'none' : this.#indexed === this.operations.length ? 'all' : 'some';
  }

  get hasTimes(): boolean {
    return this.#timed === true;
  }

  /** Clients with names instead of numbers, in the order in which they appeared. */
  get clientNames(): readonly string[] {
    return [...this.#names.keys()];
  }

  /** Name → the process of that client. It holds until the named clients get their numbers. */
  get namedClients(): ReadonlyMap<string, Process> {
    return this.#names;
  }

  /** Gives the named clients numbers that no other client has. */
  #numberClients(): void {
    if (this.#names.size === 0) return;
    const first = this.operations.reduce((largest, { process }) => Math.max(largest, Number(process) || 0), -1) + 1;
    for (const [position, operation] of this.operations.entries()) {
      const { process } = operation;
      if (process !== NEMESIS && process < 0)
        this.operations[position] = { ...operation, process: first - process - 1 };
    }
  }

  /** The last event of this client. Some recorders don't repeat its function in the completion. */
  invokedBy(rawProcess: unknown, line: number): Operation | undefined {
    const process = this.#processOf(rawProcess, line);
    return this.operations.findLast((operation) => operation.process === process);
  }

  /** Until all are known, a client with a name has a negative number. */
  #processOf(raw: unknown, line: number): Process {
    if (raw === NEMESIS) return NEMESIS;
    if (Number.isSafeInteger(raw) && Number(raw) >= 0) return Number(raw);
    if (typeof raw !== 'string' || raw === '')
      throw new HistoryFormatError(line, `process to be a whole number, a name or "${NEMESIS}"`, show(raw));
    const known = this.#names.get(raw) ?? -1 - this.#names.size;
    this.#names.set(raw, known);
    return known;
  }

  #time(raw: unknown, position: number, line: number): number {
    const given = raw !== undefined && raw !== null;
    this.#timed ??= given;
    if (given !== this.#timed) {
      throw new HistoryFormatError(
        line,
        given
          ? 'expected no time, since operations before it have none'
          : 'expected a time, since operations before it have one',
      );
    }
    if (!given) return position;
    if (typeof raw === 'string' && /^-?\d+\.\d+$/.test(raw)) {
      this.exactTimes.set(position, raw);
      return Number(raw);
    }
    if ((typeof raw !== 'number' || !Number.isFinite(raw)) && typeof raw !== 'bigint')
      throw new HistoryFormatError(line, 'time to be a number of nanoseconds', show(raw));
    if (position === 0 && typeof raw === 'bigint') this.#base = raw;
    return this.#base === undefined || !Number.isInteger(Number(raw)) ? Number(raw) : Number(BigInt(raw) - this.#base);
  }
}

const hasTime = ({ time }: RawOperation): boolean => time !== undefined && time !== null;
const hasIndex = ({ index }: RawOperation): boolean => Number.isSafeInteger(index);

/** Other tools write errors in any form. A string, or the first string of a list, becomes the error code. */
function errorOf(raw: unknown): OperationError {
  if (typeof raw === 'object' && raw !== null && 'code' in raw && typeof raw.code === 'string') {
    return { code: raw.code, message: 'message' in raw && typeof raw.message === 'string' ? raw.message : raw.code };
  }
  if (typeof raw === 'string') return { code: raw, message: raw };
  const first: unknown = Array.isArray(raw) ? raw[0] : undefined;
  return { code: typeof first === 'string' ? first : 'unspecified', message: JSON.stringify(raw) };
}

export function show(value: unknown): string {
  if (value === undefined) return 'nothing';
  const text = typeof value === 'bigint' ? String(value) : JSON.stringify(value);
  return text.length > 60 ? `${text.slice(0, 60)}…` : text;
}
