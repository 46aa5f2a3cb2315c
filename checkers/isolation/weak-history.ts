/**
 * Reads and writes of transactions, for the levels in which a client's own order counts: AWDIT's read committed, read
 * atomic, causal.
 */
import { OK, type TransactionTable } from '../../core/history/transactions/table.ts';
import { type Groups, grouped, IntList } from './columns.ts';
import type { Edges } from './edges.ts';

/** The writer of a read that is not known, or that doesn't matter. */
export const NO_MATTER = -1;

export interface WeakHistory {
  /** Transactions. The number after the last one stands for the initial state. */
  readonly count: number;
  /** Transaction → its number in the whole history. */
  readonly original: Int32Array;
  /**
   * What comes before what for certain: the order of each client, reads of writes, and writes whose order reads show.
   */
  readonly certain: Edges;
  /** The last transaction of the same client before it, or -1. */
  readonly previous: Int32Array;
  /** Nothing follows a transaction with an unknown outcome in the order of its client. */
  readonly isLastOfClient: Uint8Array;
  /** Transaction → its reads of what others wrote, in their order, as positions in the two columns. */
  readonly firstRead: Int32Array;
  readonly readKey: Int32Array;
  /** Who wrote what was read. */
  readonly readFrom: Int32Array;
  /** Transaction → the keys that it wrote, each once and sorted. */
  readonly written: Groups;
  readonly keys: number;
}

/** Takes the reads and writes of the transactions `original` in their order. */
export class WeakHistoryBuilder {
  readonly #firstRead: Int32Array;
  readonly #readKey = new IntList();
  readonly #readFrom = new IntList();
  readonly #writtenStart: Int32Array;
  readonly #written = new IntList();
  readonly #own: number[] = [];
  #count = 0;

  constructor(transactions: number) {
    this.#firstRead = new Int32Array(transactions + 1);
    this.#writtenStart = new Int32Array(transactions + 1);
  }

  read(key: number, from: number): void {
    this.#readKey.push(key);
    this.#readFrom.push(from);
  }

  write(key: number): void {
    this.#own.push(key);
  }

  endTransaction(): void {
    this.#own.sort((a, b) => a - b);
    for (const [at, key] of this.#own.entries()) if (key !== this.#own[at - 1]) this.#written.push(key);
    this.#own.length = 0;
    this.#count++;
    this.#firstRead[this.#count] = this.#readKey.length;
    this.#writtenStart[this.#count] = this.#written.length;
  }

  end(table: TransactionTable, original: Int32Array, certain: Edges, previous: Int32Array): WeakHistory {
    return {
      count: this.#count,
      original,
      certain,
      previous,
      isLastOfClient: Uint8Array.from(original, (transaction) => (table.status[transaction] === OK ? 0 : 1)),
      firstRead: this.#firstRead,
      readKey: this.#readKey.view,
      readFrom: this.#readFrom.view,
      written: { start: this.#writtenStart, items: this.#written.view },
      keys: table.keys.count,
    };
  }
}

export function writes({ written: { start, items } }: WeakHistory, transaction: number, key: number): boolean {
  let low = start[transaction] as number;
  let high = start[transaction + 1] as number;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((items[middle] as number) < key) low = middle + 1;
    else high = middle;
  }
  return low < (start[transaction + 1] as number) && items[low] === key;
}

/**
 * Chains of transactions that follow one another in the order of a client. `latest` finds the last writer of a key
 * among the first ones of a chain.
 */
export class Chains {
  count = 0;
  readonly chain: Int32Array;
  /** Position in the chain, from 1. */
  readonly position: Int32Array;
  /** Chain → the transaction that its first one follows, or -1. */
  readonly before: number[] = [];
  readonly #writers: Groups;

  constructor(history: WeakHistory) {
    const { count, previous, isLastOfClient, written } = history;
    this.chain = new Int32Array(count);
    this.position = new Int32Array(count);
    const isContinued = new Uint8Array(count);
    for (let transaction = 0; transaction < count; transaction++) {
      const before = previous[transaction] as number;
      if (before >= 0 && isContinued[before] === 0 && isLastOfClient[transaction] === 0) {
        isContinued[before] = 1;
        this.chain[transaction] = this.chain[before] as number;
        this.position[transaction] = (this.position[before] as number) + 1;
      } else {
        this.chain[transaction] = this.count++;
        this.position[transaction] = 1;
        this.before.push(before);
      }
    }
    // Sorted by chain, and within a chain by position: transactions are numbered in their order.
    const byChain = grouped(
      Int32Array.from({ length: count }, (_, at) => at),
      (one) => this.chain[one] as number,
      this.count,
    ).items;
    const writers = new IntList();
    const keys = new IntList();
    for (const transaction of byChain)
      for (let at = written.start[transaction] as number; at < (written.start[transaction + 1] as number); at++) {
        writers.push(transaction);
        keys.push(written.items[at] as number);
      }
    const places = grouped(
      Int32Array.from({ length: keys.length }, (_, at) => at),
      (at) => keys.items[at] as number,
      history.keys,
    );
    this.#writers = { start: places.start, items: places.items.map((at) => writers.items[at] as number) };
  }

  /**
   * Calls `found` with the last writer of the key in each chain, among the first `reach(chain)` transactions of that
   * chain.
   */
  latestWriters(key: number, reach: (chain: number) => number, found: (writer: number) => void): void {
    const { start, items } = this.#writers;
    const from = start[key] as number;
    let to = start[key + 1] as number;
    while (to > from) {
      const chain = this.chain[items[to - 1] as number] as number;
      const first = this.#firstAfter(from, to, chain, 0);
      const end = this.#firstAfter(first, to, chain, reach(chain));
      if (end > first) found(items[end - 1] as number);
      to = first;
    }
  }

  /** The last writer of the key among the first `reach` transactions of one chain, or -1. */
  latestWriter(key: number, chain: number, reach: number): number {
    const { start, items } = this.#writers;
    const end = this.#firstAfter(start[key] as number, start[key + 1] as number, chain, reach);
    if (end === start[key]) return -1;
    const writer = items[end - 1] as number;
    return this.chain[writer] === chain ? writer : -1;
  }

  #firstAfter(from: number, to: number, chain: number, position: number): number {
    const { items } = this.#writers;
    let low = from;
    let high = to;
    while (low < high) {
      const middle = (low + high) >> 1;
      const writer = items[middle] as number;
      const own = this.chain[writer] as number;
      if (own < chain || (own === chain && (this.position[writer] as number) <= position)) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
