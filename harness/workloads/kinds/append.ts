/**
 * Transactions of a few reads and writes each, on keys that many of them use. The checker `isolation` finds out whether
 * the database keeps them apart. `append` writes lists, which show the order of all writes. `wr` writes single values,
 * as ordinary tables have them.
 */

import type { Operation } from '../../../core/history/index.ts';
import { refused } from '../client/index.ts';
import { createRandom, type Seed, unfold } from '../generator/index.ts';
import type { LastOperation } from './next-operation.ts';
import { drawTransaction, startTransactions, type TransactionShape } from './transactions.ts';
import { untilDone } from './until-done.ts';
import { type Workload, type WorkloadFunctions, withLoad } from './workload.ts';

type Step = readonly [kind: string, key: string, value: unknown];

/** So many keys are read at the end, the newest ones, and so many in one transaction. */
const keysAtTheEnd = 40;
const keysAtOnce = 8;

function stepsOf(answer: unknown, asked: readonly Step[]): readonly Step[] {
  if (answer === false) throw refused('the transaction was rolled back');
  const steps = Array.isArray(answer) ? (answer as readonly unknown[]) : [];
  const isRight =
    steps.length === asked.length && steps.every((step, at) => Array.isArray(step) && step[0] === asked[at]?.[0]);
  if (!isRight)
    throw new Error(
      `expected the steps of the transaction with what they read, such as [["r", "x", [1, 2]]], got ${JSON.stringify(answer)}`,
    );
  return steps as readonly Step[];
}

const functions: WorkloadFunctions = {
  txn: { mustBeDone: true, result: (answer, { value }) => stepsOf(answer, value as readonly Step[]) },
};

function transactions(name: string, description: string, model: TransactionShape['model']): Workload {
  return withLoad({
    name,
    description,
    defaults: { ratePerSecond: 100, concurrency: 20, opDeadlineMs: 5000 },
    checkers: ['isolation', 'availability', 'latency', 'stats'],
    functions,
    operations: (seed: Seed, keySuffix = '') =>
      unfold({
        state: startTransactions(createRandom(seed, `workload/${name}/operations`), { model, keySuffix }),
        draw: (state) => {
          const { operations, next } = drawTransaction(state);
          return { template: { f: 'txn', value: operations }, next };
        },
      }),
    lastOperations: (_keySuffix, history) => untilDone(reading(newestKeys(history)), (operation) => operation),
  });
}

function newestKeys(history: readonly Operation[]): readonly string[] {
  const keys = new Set<string>();
  for (let at = history.length - 1; at >= 0 && keys.size < keysAtTheEnd; at--) {
    const { f, type, value } = history[at] as Operation;
    if (f === 'txn' && type === 'invoke') for (const [, key] of value as readonly Step[]) keys.add(key);
  }
  return [...keys];
}

/** A list of reads for each transaction, one after the other. */
function reading(keys: readonly string[]): LastOperation {
  const rest = keys.slice(keysAtOnce);
  return {
    f: 'txn',
    value: keys.slice(0, keysAtOnce).map((key) => ['r', key, null]),
    followedBy: () => (rest.length === 0 ? undefined : reading(rest)),
  };
}

export const append = transactions('append', 'Transactions that read lists and append to them.', 'list-append');
export const wr = transactions('wr', 'Transactions that read and write single values.', 'rw-register');
