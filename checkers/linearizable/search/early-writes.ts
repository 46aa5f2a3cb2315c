/**
 * A pruning heuristic for the depth-first search: recognises writes to a register (*cell*) that come too early. The
 * depth-first search would otherwise notice the mistake only much later, at the completion of a read that never finds
 * its value.
 */

import type { CellCalls } from '../deciders/monitors/index.ts';
import { firstInvokedFrom } from '../prepare/first-invoked.ts';
import type { Forecast } from './depth-first.ts';
import { NEVER, type Problem } from './problem.ts';

/** A value in a cell, with the calls that read or write it, in the order of their invocations. */
interface Content {
  readonly cell: number;
  readonly readers: readonly number[];
  readonly writers: readonly number[];
}

/** Cell → the number of its content. */
type Contents = readonly number[];

const NOW = -1;

export class EarlyWrites implements Forecast<Contents> {
  readonly initial: Contents;
  readonly #contents: readonly Content[];
  /** Call → the contents that it reads and writes. */
  readonly #reads: readonly number[][];
  readonly #writes: readonly number[][];
  /** Cell → all calls that write it, in the order of their invocations. */
  readonly #writers: readonly (readonly number[])[];
  readonly #invokedAt: Int32Array;
  readonly #completedAt: Int32Array;

  constructor({ cells }: CellCalls, { events, completedAt }: Problem) {
    this.#completedAt = completedAt;
    this.#invokedAt = new Int32Array(completedAt.length);
    for (const [position, event] of events.entries()) if ((event & 1) === 0) this.#invokedAt[event >> 1] = position;
    const reads: number[][] = Array.from(completedAt, () => []);
    const writes: number[][] = Array.from(completedAt, () => []);
    const contents: { cell: number; readers: number[]; writers: number[] }[] = [];
    this.#reads = reads;
    this.#writes = writes;
    this.initial = cells.map((cell, number) => {
      const numbers = new Map<number, number>();
      const numberOf = (value: number): number => {
        const known = numbers.get(value);
        if (known !== undefined) return known;
        numbers.set(value, contents.length);
        return contents.push({ cell: number, readers: [], writers: [] }) - 1;
      };
      for (const [value, reader] of this.#byInvocation(cell.readers, cell.read)) {
        const content = numberOf(value);
        reads[reader]?.push(content);
        contents[content]?.readers.push(reader);
      }
      for (const [value, writer] of this.#byInvocation(cell.writers, cell.written)) {
        const content = numberOf(value);
        writes[writer]?.push(content);
        contents[content]?.writers.push(writer);
      }
      return numberOf(cell.initial);
    });
    this.#contents = contents;
    this.#writers = cells.map(({ writers, written }) =>
      this.#byInvocation(writers, written).map(([, writer]) => writer),
    );
  }

  after(contents: Contents, call: number): Contents {
    const next = [...contents];
    for (const written of this.#writes[call] as number[]) next[this.#cellOf(written)] = written;
    return next;
  }

  isTooEarly(call: number, contents: Contents, pending: readonly number[], position: number): boolean {
    const others = pending.filter((other) => other !== call);
    return (this.#writes[call] as number[]).some((written) => {
      const overwritten = contents[this.#cellOf(written)] as number;
      return (
        overwritten !== written &&
        (this.#isStillRead(overwritten, others, position) || this.#isHidden(written, others, position))
      );
    });
  }

  /** Does an operation still have to read this content, before another operation can write it again? */
  #isStillRead(content: number, pending: readonly number[], position: number): boolean {
    const again = this.#nextWrite(content, pending, position);
    if (again === NOW) return false;
    const isWaiting = (call: number): boolean =>
      (this.#completedAt[call] as number) < again && (this.#reads[call] as number[]).includes(content);
    return pending.some(isWaiting) || this.#lastRead(content, position, again) !== -1;
  }

  /** Does another write have to come after a write of this content, but before a read of it? */
  #isHidden(content: number, pending: readonly number[], position: number): boolean {
    const again = this.#nextWrite(content, pending, position);
    if (again === NOW) return false;
    const read = this.#lastRead(content, position, again);
    if (read === -1) return false;
    const cell = this.#cellOf(content);
    const isBetween = (call: number): boolean =>
      (this.#completedAt[call] as number) < read &&
      (this.#writes[call] as number[]).some((written) => written !== content && this.#cellOf(written) === cell);
    if (pending.some(isBetween)) return true;
    const writers = this.#writers[cell] as readonly number[];
    for (let at = firstInvokedFrom(this.#invokedAt, writers, position); at < writers.length; at++) {
      const writer = writers[at] as number;
      if ((this.#invokedAt[writer] as number) >= read) return false;
      if (isBetween(writer)) return true;
    }
    return false;
  }

  /**
   * The last invocation from event `position` on of an operation that reads this content and completes before event
   * `end`, or -1.
   */
  #lastRead(content: number, position: number, end: number): number {
    const { readers } = this.#contents[content] as Content;
    let last = -1;
    for (let at = firstInvokedFrom(this.#invokedAt, readers, position); at < readers.length; at++) {
      const reader = readers[at] as number;
      if ((this.#invokedAt[reader] as number) >= end) break;
      if ((this.#completedAt[reader] as number) < end) last = this.#invokedAt[reader] as number;
    }
    return last;
  }

  /** The event from which an operation can write this content: `NOW`, a later one, or `NEVER`. */
  #nextWrite(content: number, pending: readonly number[], position: number): number {
    if (pending.some((call) => (this.#writes[call] as number[]).includes(content))) return NOW;
    const { writers } = this.#contents[content] as Content;
    const next = writers[firstInvokedFrom(this.#invokedAt, writers, position)];
    return next === undefined ? NEVER : (this.#invokedAt[next] as number);
  }

  #cellOf(content: number): number {
    return (this.#contents[content] as Content).cell;
  }

  /** The calls with their values, in the order of their invocations. */
  #byInvocation(calls: readonly number[], values: readonly number[]): (readonly [value: number, call: number])[] {
    const pairs = calls.map((call, at) => [values[at] as number, call] as const);
    return pairs.sort(([, a], [, b]) => (this.#invokedAt[a] as number) - (this.#invokedAt[b] as number));
  }
}
