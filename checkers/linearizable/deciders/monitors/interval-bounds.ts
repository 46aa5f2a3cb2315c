/**
 * Constraint propagation on interval bounds narrows down when each operation on several registers (*cells*) took
 * effect.
 *
 * Each operation has a *span*, at first from its invocation to its completion. A read tells more: it came after the
 * write of its value, and every other write of the cell came before that write or after the read. The same holds for
 * all reads of the other write's value. Often the spans allow only one of the two, which narrows them further. If they
 * allow neither, no order explains the history.
 */
import { firstInvokedFrom } from '../../prepare/first-invoked.ts';
import { NEVER } from '../../search/problem.ts';
import type { Cell, CellCalls } from './cell-calls.ts';

/** Distance between two events. The moments between them are for operations that follow one another there. */
const EVENT = 2 ** 20;
/** After this many rounds the spans are left as they are. They only have to be wide enough. */
const MAX_ROUNDS = 100;
/** Many open writes make a round slow. After this many steps, the search has a better chance. */
const MAX_STEPS = 20_000_000;
/** The initial value of a cell has no writer. */
const INITIAL = -1;
const UNCLEAR = -2;

interface KnownCell extends Cell {
  /** Index in `writers` → the latest end of a span up to there. It may be too late. */
  readonly latest: Float64Array;
  /** Index in `writers` → the latest moment after which the value was certainly still in the cell. */
  readonly lastSeen: Float64Array;
  readonly indexes: ReadonlyMap<number, number>;
}

export class IntervalBounds {
  /** Call → the moments after which and before which it took effect. */
  readonly #after: Float64Array;
  readonly #before: Float64Array;
  /** 1: the call certainly took effect. */
  readonly #happened: Uint8Array;
  readonly #invokedAt: Int32Array;
  readonly #end: number;
  readonly #cells: readonly KnownCell[];
  #isPossible = true;
  #hasChanged = false;
  #steps = 0;

  /** Uses the events before position `end`. Operations that complete later count as open. */
  constructor({ cells, invokedAt, completedAt }: CellCalls, end: number) {
    this.#invokedAt = invokedAt;
    this.#end = end;
    this.#after = Float64Array.from(invokedAt, (position) => position * EVENT);
    this.#before = Float64Array.from(completedAt, (position) => (position < end ? position : NEVER) * EVENT);
    this.#happened = Uint8Array.from(completedAt, (position) => (position < end ? 1 : 0));
    this.#cells = cells.map((cell) => ({
      ...cell,
      latest: this.#latestOf(cell.writers),
      lastSeen: Float64Array.from(cell.writers, (writer) => this.#after[writer] as number),
      indexes: new Map(cell.writers.map((writer, index) => [writer, index])),
    }));
  }

  /** The moments between which a call took effect. `happened`: false if it may also have had no effect. */
  spanOf(call: number): { readonly after: number; readonly before: number; readonly happened: boolean } {
    return {
      after: this.#after[call] as number,
      before: this.#before[call] as number,
      happened: this.#happened[call] === 1,
    };
  }

  /** Returns false if no order explains the history. */
  narrow(): boolean {
    for (let round = 0; round < MAX_ROUNDS && this.#steps < MAX_STEPS; round++) {
      this.#hasChanged = false;
      for (const cell of this.#cells) {
        this.#narrowCell(cell);
        if (!this.#isPossible) return false;
      }
      if (!this.#hasChanged) break;
    }
    return true;
  }

  /** Call `second` took effect after call `first`. */
  #follow(first: number, second: number): void {
    this.#setAfter(second, (this.#after[first] as number) + 1);
    const latest = (this.#before[second] as number) - 1;
    if (latest >= (this.#before[first] as number)) return;
    this.#before[first] = latest;
    this.#hasChanged = true;
    if (latest <= (this.#after[first] as number)) this.#isPossible = false;
  }

  #narrowCell(cell: KnownCell): void {
    const { readers, read, writers, written, latest, lastSeen, indexes } = cell;
    const sources = new Int32Array(readers.length).fill(UNCLEAR);
    for (const [at, reader] of readers.entries()) {
      if (this.#steps > MAX_STEPS) return;
      if (this.#happened[reader] === 1) sources[at] = this.#findSource(cell, reader, read[at] as number);
      if (!this.#isPossible) return;
    }
    for (const [at, reader] of readers.entries()) {
      const source = sources[at] as number;
      if (source === UNCLEAR || this.#steps > MAX_STEPS) continue;
      const isInitial = source === INITIAL;
      const sourceAfter = isInitial ? -1 : (this.#after[source] as number);
      const sourceSeen = isInitial
        ? (this.#after[reader] as number)
        : (lastSeen[indexes.get(source) as number] as number);
      for (
        let other = this.#endOfWriters(cell, reader) - 1;
        other >= 0 && (latest[other] as number) > sourceAfter;
        other--
      ) {
        this.#steps++;
        const writer = writers[other] as number;
        if (writer === reader || writer === source || written[other] === read[at] || this.#happened[writer] === 0)
          continue;
        const canPrecede = !isInitial && (lastSeen[other] as number) + 1 < (this.#before[source] as number);
        const canFollow = sourceSeen + 1 < (this.#before[writer] as number);
        if (!canPrecede && !canFollow) this.#isPossible = false;
        else if (!canPrecede) this.#follow(reader, writer);
        else if (!canFollow) this.#follow(writer, source);
        if (!this.#isPossible) return;
      }
    }
  }

  /** The only writer whose value the reader can have seen, or `UNCLEAR`. */
  #findSource(cell: KnownCell, reader: number, value: number): number {
    const sources = this.#sourcesOf(cell, reader, value);
    const [source] = sources;
    if (source === undefined) this.#isPossible = false;
    else if (sources.length === 1) {
      if (source === INITIAL) return INITIAL;
      this.#happened[source] = 1;
      this.#follow(source, reader);
      const index = cell.indexes.get(source) as number;
      cell.lastSeen[index] = Math.max(cell.lastSeen[index] as number, this.#after[reader] as number);
      return source;
    } else if (!sources.includes(INITIAL)) {
      this.#setAfter(
        reader,
        1 + sources.reduce((least, writer) => Math.min(least, this.#after[writer] as number), Number.POSITIVE_INFINITY),
      );
    }
    return UNCLEAR;
  }

  #sourcesOf(cell: KnownCell, reader: number, value: number): number[] {
    const { writers, written, initial, latest } = cell;
    const found: number[] = [];
    /** Another value was certainly written after this moment, and before the read. */
    let hidden = Number.NEGATIVE_INFINITY;
    for (let at = this.#endOfWriters(cell, reader) - 1; at >= 0 && (latest[at] as number) > hidden; at--) {
      this.#steps++;
      const writer = writers[at] as number;
      if (writer === reader || (this.#after[writer] as number) + 1 >= (this.#before[reader] as number)) continue;
      if (written[at] === value) found.push(writer);
      else if (
        this.#happened[writer] === 1 &&
        (this.#before[writer] as number) <= (this.#after[reader] as number) + 1
      ) {
        hidden = Math.max(hidden, this.#after[writer] as number);
      }
    }
    const sources = found.filter((writer) => (this.#before[writer] as number) > hidden + 1);
    if (value === initial && hidden === Number.NEGATIVE_INFINITY) sources.push(INITIAL);
    return sources;
  }

  #latestOf(writers: readonly number[]): Float64Array {
    let latest = Number.NEGATIVE_INFINITY;
    return Float64Array.from(writers, (writer) => {
      latest = Math.max(latest, this.#before[writer] as number);
      return latest;
    });
  }

  /** Index of the first writer that was invoked too late to precede the reader. */
  #endOfWriters({ writers }: Cell, reader: number): number {
    return firstInvokedFrom(this.#invokedAt, writers, Math.min((this.#before[reader] as number) / EVENT, this.#end));
  }

  #setAfter(call: number, moment: number): void {
    if (moment <= (this.#after[call] as number)) return;
    this.#after[call] = moment;
    this.#hasChanged = true;
    if (moment >= (this.#before[call] as number)) this.#isPossible = false;
  }
}
