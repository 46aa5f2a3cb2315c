/**
 * Decides by brute force which levels a small history keeps, from the definitions alone: it runs the transactions in
 * every order, and for snapshots with every order of their begins and commits. It knows no graphs and no cycles.
 */
import type { Level } from '../levels.ts';
import type { Result, SmallHistory, SmallOperation, SmallTransaction } from './small-history.ts';

type State = ReadonlyMap<number, readonly number[]>;
type Order = (before: SmallTransaction, after: SmallTransaction) => boolean;

const byNothing: Order = () => false;
const byClient: Order = (before, after) =>
  before.outcome === 'ok' && before.client === after.client && before.end < after.begin;
const byTime: Order = (before, after) => before.outcome === 'ok' && before.end < after.begin;

export function oracle(history: SmallHistory): Readonly<Record<Level, boolean>> {
  const { model, transactions } = history;
  const certain = transactions.filter(({ outcome }) => outcome === 'ok');
  const possible = transactions.filter(({ outcome }) => outcome === 'info');
  const isSame = (result: Result, list: readonly number[]): boolean => {
    if (result === undefined) return true;
    if (model === 'rw-register') return (list.at(-1) ?? null) === result;
    return JSON.stringify(list) === JSON.stringify(result ?? []);
  };
  /** Some of those with an unknown outcome may have committed as well. */
  const some = (holds: (committed: readonly SmallTransaction[]) => boolean): boolean => {
    for (let chosen = 0; chosen < 2 ** possible.length; chosen++)
      if (holds([...certain, ...possible.filter((_, at) => ((chosen >> at) & 1) === 1)])) return true;
    return false;
  };
  const known = (transaction: SmallTransaction, { f, result }: SmallOperation): boolean =>
    // A read of nothing by a transaction with an unknown outcome says nothing.
    f === 'read' && result !== undefined && !(result === null && transaction.outcome === 'info');

  /** Runs a transaction alone. `undefined`: it would have read something else. */
  const run = (transaction: SmallTransaction, state: State): State | undefined => {
    const next = new Map(state);
    for (const operation of transaction.operations) {
      const list = next.get(operation.key) ?? [];
      if (operation.f === 'write') next.set(operation.key, [...list, operation.value as number]);
      else if (known(transaction, operation) && !isSame(operation.result, list)) return undefined;
    }
    return next;
  };

  const isSerial = (left: readonly SmallTransaction[], state: State, order: Order): boolean =>
    left.length === 0 ||
    left.some((next) => {
      if (left.some((other) => order(other, next))) return false;
      const after = run(next, state);
      return (
        after !== undefined &&
        isSerial(
          left.filter((other) => other !== next),
          after,
          order,
        )
      );
    });

  interface Open {
    readonly transaction: SmallTransaction;
    readonly written: ReadonlySet<number>;
  }
  const writtenBy = ({ operations }: SmallTransaction): ReadonlySet<number> =>
    new Set(operations.filter(({ f }) => f === 'write').map(({ key }) => key));
  const hasSnapshots = (
    waiting: readonly SmallTransaction[],
    open: readonly Open[],
    state: State,
    order: Order,
  ): boolean => {
    if (waiting.length === 0 && open.length === 0) return true;
    for (const next of waiting) {
      if ([...waiting, ...open.map(({ transaction }) => transaction)].some((other) => order(other, next))) continue;
      const written = writtenBy(next);
      if (open.some((other) => [...written].some((key) => other.written.has(key)))) continue;
      if (run(next, state) === undefined) continue;
      if (
        hasSnapshots(
          waiting.filter((other) => other !== next),
          [...open, { transaction: next, written }],
          state,
          order,
        )
      )
        return true;
    }
    return open.some((done) => {
      const after = new Map(state);
      for (const { f, key, value } of done.transaction.operations)
        if (f === 'write') after.set(key, [...(after.get(key) ?? []), value as number]);
      return hasSnapshots(
        waiting,
        open.filter((other) => other !== done),
        after,
        order,
      );
    });
  };

  const orders = function* (
    left: readonly SmallTransaction[],
    before: readonly SmallTransaction[] = [],
  ): Generator<readonly SmallTransaction[]> {
    if (left.length === 0) yield before;
    for (const next of left)
      yield* orders(
        left.filter((other) => other !== next),
        [...before, next],
      );
  };

  /** Every key has its final list or last value in some order of the transactions, and `fits` judges each read. */
  const inSomeOrder = (fits: (axioms: Axioms) => boolean): boolean =>
    some((committed) => {
      for (const order of orders(committed)) if (fits(new Axioms(history, order, known))) return true;
      return false;
    });

  const empty: State = new Map();
  const serial = (order: Order): boolean => some((committed) => isSerial(committed, empty, order));
  const snapshots = (order: Order): boolean => some((committed) => hasSnapshots(committed, [], empty, order));
  return {
    'read-uncommitted': inSomeOrder((axioms) => axioms.hasOrderOfWrites()),
    'read-committed': inSomeOrder((axioms) => axioms.readsOnlyCommitted()),
    'awdit-read-committed': inSomeOrder((axioms) => axioms.keeps('read-committed')),
    'read-atomic': inSomeOrder((axioms) => axioms.keeps('read-atomic')),
    causal: inSomeOrder((axioms) => axioms.keeps('causal')),
    'snapshot-isolation': snapshots(byNothing),
    'strong-session-snapshot-isolation': snapshots(byClient),
    'strong-snapshot-isolation': snapshots(byTime),
    serializable: serial(byNothing),
    'strong-session-serializable': serial(byClient),
    'strict-serializable': serial(byTime),
  };
}

/** Who wrote a value: a transaction, or -1 for the initial state. `undefined`: nobody who committed. */
interface Source {
  readonly writer: number;
  /** The transaction wrote the key again later. */
  readonly isPassing: boolean;
}

/** The weaker levels, as conditions on one order of the committed transactions. */
class Axioms {
  readonly #order: readonly SmallTransaction[];
  readonly #isList: boolean;
  readonly #known: (transaction: SmallTransaction, operation: SmallOperation) => boolean;
  readonly #failed: ReadonlySet<number>;
  /** Written by transactions that are taken as failed, though nobody knows it. */
  readonly #doubtful: ReadonlySet<number>;

  constructor(
    history: SmallHistory,
    order: readonly SmallTransaction[],
    known: (transaction: SmallTransaction, operation: SmallOperation) => boolean,
  ) {
    this.#order = order;
    this.#isList = history.model === 'list-append';
    this.#known = known;
    const committed = new Set(order);
    const failed = history.transactions.filter((one) => !committed.has(one));
    this.#failed = new Set(failed.flatMap(valuesOf));
    this.#doubtful = new Set(failed.filter(({ outcome }) => outcome === 'info').flatMap(valuesOf));
  }

  #final(key: number): readonly number[] {
    return this.#order.flatMap(({ operations }) =>
      operations.flatMap((one) => (one.f === 'write' && one.key === key ? [one.value as number] : [])),
    );
  }

  /** Every list that was read is a beginning of the final one. Registers don't show the order of writes. */
  hasOrderOfWrites(): boolean {
    if (!this.#isList) return true;
    const lists = this.#order.flatMap((transaction) =>
      transaction.operations.filter((one) => this.#known(transaction, one)),
    );
    const isBeginning = (one: SmallOperation, other: SmallOperation): boolean => {
      const [short = [], long = []] = [one.result, other.result] as (readonly number[])[];
      return one.key !== other.key || short.every((value, at) => at >= long.length || value === long[at]);
    };
    // Whose writes were read has committed.
    if (lists.some(({ result }) => ((result ?? []) as readonly number[]).some((value) => this.#doubtful.has(value))))
      return false;
    if (!lists.every((one) => lists.every((other) => isBeginning(one, other)))) return false;
    return this.#order.every((transaction) =>
      transaction.operations.every((operation) => {
        if (!this.#known(transaction, operation)) return true;
        const list = ((operation.result ?? []) as readonly number[]).filter((value) => !this.#failed.has(value));
        return JSON.stringify(this.#final(operation.key).slice(0, list.length)) === JSON.stringify(list);
      }),
    );
  }

  #source(key: number, value: number | undefined): Source | undefined {
    if (value === undefined) return { writer: -1, isPassing: false };
    const writer = this.#order.findIndex(({ operations }) =>
      operations.some((one) => one.f === 'write' && one.key === key && one.value === value),
    );
    if (writer < 0) return undefined;
    const own = (this.#order[writer] as SmallTransaction).operations.filter(
      (one) => one.f === 'write' && one.key === key,
    );
    return { writer, isPassing: own.at(-1)?.value !== value };
  }

  /** The reads of what others wrote. `undefined`: one of them saw what was never committed as a whole. */
  #reads(reader: number, mustSeeOwn: boolean): { readonly key: number; readonly writer: number }[] | undefined {
    const transaction = this.#order[reader] as SmallTransaction;
    const reads: { key: number; writer: number }[] = [];
    for (const [at, operation] of transaction.operations.entries()) {
      if (!this.#known(transaction, operation)) continue;
      const { key, result } = operation;
      const list = this.#isList ? ((result ?? []) as readonly number[]) : result === null ? [] : [result as number];
      if (list.some((value) => this.#failed.has(value))) return undefined;
      const own = transaction.operations
        .slice(0, at)
        .flatMap((one) => (one.f === 'write' && one.key === key ? [one.value as number] : []));
      const later = transaction.operations
        .slice(at)
        .flatMap((one) => (one.f === 'write' && one.key === key ? [one.value as number] : []));
      if (list.some((value) => later.includes(value))) return undefined;
      const expected = this.#isList ? own : own.slice(-1);
      const seesOwn = own.length > 0 && JSON.stringify(list.slice(-expected.length)) === JSON.stringify(expected);
      if (own.length > 0 && !seesOwn && mustSeeOwn) return undefined;
      if (seesOwn) continue;
      const source = this.#source(key, list.at(-1));
      if (source === undefined) return undefined;
      if (source.writer === reader) continue;
      if (source.isPassing || source.writer > reader) return undefined;
      reads.push({ key, writer: source.writer });
    }
    return reads;
  }

  readsOnlyCommitted(): boolean {
    return this.hasOrderOfWrites() && this.#order.every((_, reader) => this.#reads(reader, false) !== undefined);
  }

  keeps(level: 'read-committed' | 'read-atomic' | 'causal'): boolean {
    if (!this.hasOrderOfWrites()) return false;
    const order = this.#order;
    for (const [at, one] of order.entries())
      if (order.slice(0, at).some((before) => byClient(one, before))) return false;
    const reads: (readonly { readonly key: number; readonly writer: number }[])[] = [];
    for (const reader of order.keys()) {
      const own = this.#reads(reader, true);
      if (own === undefined) return false;
      reads.push(own);
    }
    const knows = order.map((after, reader) =>
      order.map(
        (before, writer) => byClient(before, after) || reads[reader]?.some((read) => read.writer === writer) === true,
      ),
    );
    if (level === 'causal')
      for (const middle of order.keys())
        for (const reader of order.keys())
          for (const writer of order.keys())
            if (knows[reader]?.[middle] === true && knows[middle]?.[writer] === true)
              (knows[reader] as boolean[])[writer] = true;
    return reads.every((own, reader) =>
      own.every(({ key, writer }, position) =>
        order.every((other, number) => {
          if (number === writer || number === reader || !writtenKeys(other).includes(key)) return true;
          const isKnown =
            level === 'read-committed'
              ? own.slice(0, position).some((read) => read.writer === number)
              : knows[reader]?.[number] === true;
          return !isKnown || number < writer;
        }),
      ),
    );
  }
}

const valuesOf = ({ operations }: SmallTransaction): readonly number[] =>
  operations.flatMap(({ value }) => (value === undefined ? [] : [value]));
const writtenKeys = ({ operations }: SmallTransaction): readonly number[] =>
  operations.flatMap(({ f, key }) => (f === 'write' ? [key] : []));
