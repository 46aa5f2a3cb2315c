/**
 * Writes histories of transactions for the benchmark, as JSON lines. Clients use a correct database: each transaction
 * takes effect at one instant between its invocation and its completion. The seed determines the whole history.
 */
import { once } from 'node:events';
import { createWriteStream } from 'node:fs';
import { finished } from 'node:stream/promises';
import { createRandom } from '../../harness/workloads/generator/index.ts';
import {
  drawTransaction,
  startTransactions,
  type TransactionOperation,
  type TransactionShape,
} from '../../harness/workloads/kinds/transactions.ts';

export interface TransactionsShape extends Pick<TransactionShape, 'activeKeys' | 'writesPerKey' | 'model'> {
  readonly transactions: number;
  readonly clients: number;
  /** Adds two transactions with a write skew after this fraction of the history. */
  readonly writeSkewAt?: number;
}

interface BusyClient {
  operations: readonly TransactionOperation[];
  results: readonly (readonly unknown[])[] | undefined;
}

export function* historyLines(shape: TransactionsShape): Generator<string> {
  const { transactions, clients, writeSkewAt, ...own } = shape;
  const random = createRandom(1, 'bench/isolation');
  let state = startTransactions(random, { ...own, leastOperations: 4, skew: 1 });
  const store = new Map<string, number[]>();
  const idle = Array.from({ length: clients }, (_, client) => client);
  const busy = new Map<number, BusyClient>();
  const active: number[] = [];
  let started = 0;
  let index = 0;
  let skew = writeSkewAt === undefined ? Number.POSITIVE_INFINITY : Math.floor(writeSkewAt * transactions);
  const line = (process: number, type: string, value: unknown): string =>
    `{"index":${index},"time":${index++ * 1000},"process":${process},"type":"${type}","f":"txn","value":${JSON.stringify(value)}}`;
  const withNumbers = (operations: readonly (readonly unknown[])[]): readonly unknown[] =>
    operations.map(([f, key, value]) => [f, Number(String(key).slice(2)), value]);
  const apply = ([f, key, value]: TransactionOperation): readonly unknown[] => {
    const list = store.get(key) ?? [];
    if (f === 'r') return [f, key, own.model === 'list-append' ? list.slice() : (list.at(-1) ?? null)];
    store.set(key, list);
    list.push(value as number);
    return [f, key, value];
  };
  while (started < transactions || active.length > 0) {
    if (started >= skew) {
      skew = Number.POSITIVE_INFINITY;
      yield* writeSkew(line, clients);
    }
    if (idle.length > 0 && started < transactions && random.float() < 0.4) {
      const client = idle.splice(random.int(0, idle.length - 1), 1)[0] as number;
      const drawn = drawTransaction(state);
      state = drawn.next;
      started++;
      busy.set(client, { operations: drawn.operations, results: undefined });
      active.push(client);
      yield line(client, 'invoke', withNumbers(drawn.operations));
      continue;
    }
    if (active.length === 0) continue;
    const at = random.int(0, active.length - 1);
    const client = active[at] as number;
    const current = busy.get(client) as BusyClient;
    if (current.results === undefined) {
      current.results = current.operations.map(apply);
      continue;
    }
    active.splice(at, 1);
    idle.push(client);
    yield line(client, 'ok', withNumbers(current.results));
  }
}

/** Two transactions, each of which reads what the other one writes. */
function* writeSkew(
  line: (process: number, type: string, value: unknown) => string,
  firstClient: number,
): Generator<string> {
  const [one, other] = [100_000_000, 100_000_001];
  yield line(firstClient, 'invoke', [
    ['r', one, null],
    ['append', other, 1],
  ]);
  yield line(firstClient + 1, 'invoke', [
    ['r', other, null],
    ['append', one, 1],
  ]);
  yield line(firstClient, 'ok', [
    ['r', one, []],
    ['append', other, 1],
  ]);
  yield line(firstClient + 1, 'ok', [
    ['r', other, []],
    ['append', one, 1],
  ]);
}

export async function writeHistory(file: string, shape: TransactionsShape): Promise<void> {
  const stream = createWriteStream(file);
  let batch = '';
  for (const line of historyLines(shape)) {
    batch += `${line}\n`;
    if (batch.length < 1 << 18) continue;
    if (!stream.write(batch)) await once(stream, 'drain');
    batch = '';
  }
  stream.end(batch);
  await finished(stream);
}
