/** Small random histories of transactions, from a simulated database that breaks its promises now and then. */
import { EntryReader } from '../../../core/formats/transactions/entries.ts';
import type { TransactionModel, TransactionTable } from '../../../core/history/transactions/table.ts';
import type { Random } from '../../linearizable/test-support/random-history.ts';

export type Result = readonly number[] | number | null | undefined;

export interface SmallOperation {
  readonly f: 'read' | 'write';
  readonly key: number;
  /** Of a write. */
  readonly value?: number;
  /** Of a read. `undefined`: not known. */
  result?: Result;
}

export interface SmallTransaction {
  readonly client: number;
  /** Positions among all invocations and completions. */
  readonly begin: number;
  readonly end: number;
  readonly outcome: 'ok' | 'info' | 'fail';
  readonly operations: readonly SmallOperation[];
}

export interface SmallHistory {
  readonly model: TransactionModel;
  readonly transactions: readonly SmallTransaction[];
}

interface Running {
  readonly client: number;
  readonly begin: number;
  readonly operations: SmallOperation[];
  readonly snapshot: Map<number, readonly number[]>;
  readonly own: Map<number, readonly number[]>;
  readonly outcome: 'ok' | 'info' | 'fail';
  left: number;
}

/**
 * With `isCorrect`, the database really gives each transaction a snapshot, and refuses those that would lose an update.
 */
export function smallHistory(
  random: Random,
  model: TransactionModel,
  transactions: number,
  isCorrect = false,
): SmallHistory {
  const clients = isCorrect ? 8 : 1 + random.below(3);
  const keys = isCorrect ? 20 : 1 + random.below(2);
  /** How often a read ignores the snapshot. */
  const sloppiness = isCorrect ? 0 : random.pick([0, 0.1, 0.3, 0.6]);
  const mayLoseUpdates = !isCorrect && random.below(2) === 0;
  /** Key → everything that was ever written, in the order of the commits. */
  const versions = new Map<number, number[]>();
  const committed = new Map<number, readonly number[]>();
  const done: SmallTransaction[] = [];
  const running: (Running | undefined)[] = Array.from({ length: clients }, () => undefined);
  let position = 0;
  let started = 0;
  let nextValue = 1;
  while (done.length < transactions) {
    const client = random.below(clients);
    const current = running[client];
    if (current === undefined) {
      if (started === transactions) continue;
      started++;
      const outcome = random.pick(['ok', 'ok', 'ok', 'ok', 'ok', 'ok', 'info', 'fail'] as const);
      const snapshot = new Map(committed);
      running[client] = {
        client,
        begin: position++,
        operations: [],
        snapshot,
        own: new Map(),
        outcome,
        left: 1 + random.below(3),
      };
      continue;
    }
    if (current.left > 0) {
      current.left--;
      const key = random.below(keys);
      if (random.below(2) === 0) {
        const value = nextValue++;
        current.operations.push({ f: 'write', key, value });
        current.own.set(key, [...(current.own.get(key) ?? []), value]);
        continue;
      }
      const isSloppy = random.below(1000) < sloppiness * 1000;
      const all = versions.get(key) ?? [];
      const seen = isSloppy ? all.slice(0, random.below(all.length + 1)) : (current.snapshot.get(key) ?? []);
      const list = isSloppy && random.below(4) === 0 ? seen : [...seen, ...(current.own.get(key) ?? [])];
      const isKnown = current.outcome === 'ok' || random.below(2) === 0;
      const result = model === 'list-append' ? list : (list.at(-1) ?? null);
      current.operations.push({ f: 'read', key, result: isKnown ? result : undefined });
      continue;
    }
    const { begin, operations, snapshot, own, outcome } = current;
    const overlaps = [...own.keys()].some(
      (key) => (committed.get(key) ?? []).length !== (snapshot.get(key) ?? []).length,
    );
    const takesEffect =
      outcome === 'ok' || (outcome === 'info' && random.below(2) === 0) || (!isCorrect && random.below(30) === 0);
    const isRefused = overlaps && !mayLoseUpdates;
    if (takesEffect && !isRefused)
      for (const [key, values] of own) {
        const now = [...(committed.get(key) ?? []), ...values];
        committed.set(key, now);
        versions.set(key, now);
      }
    done.push({ client, begin, end: position++, outcome: isRefused ? 'fail' : outcome, operations });
    running[client] = undefined;
  }
  return { model, transactions: done.sort((a, b) => a.begin - b.begin) };
}

/** The history as a file in Elle's format, read as any file is. */
export function tableOf({ model, transactions }: SmallHistory): TransactionTable {
  const events = transactions
    .flatMap((transaction) => [
      { at: transaction.begin, type: 'invoke', transaction },
      { at: transaction.end, type: transaction.outcome, transaction },
    ])
    .sort((a, b) => a.at - b.at);
  const lines = events.map(({ type, transaction: { client, operations } }) => {
    const value = operations.map(({ f, key, value, result }) => {
      if (f === 'write') return [model === 'list-append' ? 'append' : 'w', key, value];
      return ['r', key, type === 'invoke' ? null : (result ?? null)];
    });
    return JSON.stringify({ process: client, type, f: 'txn', value });
  });
  const bytes = Buffer.from(`${lines.join('\n')}\n\0`);
  const reader = new EntryReader(true, model);
  reader.read(bytes, bytes.length - 1, true);
  return reader.recorder.table;
}
