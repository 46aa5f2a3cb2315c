/**
 * Chooses the operations of transactions, for checks of isolation. Pure: the same state always gives the same
 * transaction.
 *
 * A few keys are in use at a time, so that transactions meet. Each is written a limited number of times and then
 * replaced by a new one, because a list that grows for ever makes every read of it slower.
 *
 *     let state = startTransactions(createRandom(seed, 'workload/append'), { model: 'list-append' });
 *     const { operations, next } = drawTransaction(state);      // [['append', 'k-1', 1], ['r', 'k-3', null]]
 */
import type { Random } from '../generator/index.ts';

export type TransactionOperation = readonly ['append' | 'w', string, number] | readonly ['r', string, null];

export interface TransactionShape {
  readonly model: 'list-append' | 'rw-register';
  /** Keys in use at the same time. Default: 5. */
  readonly activeKeys?: number;
  /** Default: 32. */
  readonly writesPerKey?: number;
  /** Operations of one transaction. Default: 1 to 4. */
  readonly leastOperations?: number;
  readonly mostOperations?: number;
  /** From 0 to 1. Default: 0.5. */
  readonly readShare?: number;
  /** How much more often the most popular key is used than the least popular one. Default: 8. */
  readonly skew?: number;
  /** Ends each key, so that a run doesn't meet the data of an earlier one. */
  readonly keySuffix?: string;
}

interface ActiveKey {
  readonly number: number;
  readonly writes: number;
}

export interface TransactionState {
  readonly shape: Required<TransactionShape>;
  readonly random: Random;
  readonly keys: readonly ActiveKey[];
  /** The number of the next new key. */
  readonly nextKey: number;
}

export function startTransactions(random: Random, shape: TransactionShape): TransactionState {
  const {
    activeKeys = 5,
    writesPerKey = 32,
    leastOperations = 1,
    mostOperations = 4,
    readShare = 0.5,
    skew = 8,
    keySuffix = '',
  } = shape;
  return {
    shape: {
      model: shape.model,
      activeKeys,
      writesPerKey,
      leastOperations,
      mostOperations,
      readShare,
      skew,
      keySuffix,
    },
    random: random.clone(),
    keys: Array.from({ length: activeKeys }, (_, at) => ({ number: at + 1, writes: 0 })),
    nextKey: activeKeys + 1,
  };
}

export function drawTransaction(state: TransactionState): {
  readonly operations: readonly TransactionOperation[];
  readonly next: TransactionState;
} {
  const { shape } = state;
  const random = state.random.clone();
  const keys = [...state.keys];
  let { nextKey } = state;
  const operations = Array.from(
    { length: random.int(shape.leastOperations, shape.mostOperations) },
    (): TransactionOperation => {
      const at = chooseKey(random.float(), shape);
      const { number, writes } = keys[at] as ActiveKey;
      const key = `k-${number}${shape.keySuffix}`;
      if (random.float() < shape.readShare) return ['r', key, null];
      keys[at] = writes + 1 < shape.writesPerKey ? { number, writes: writes + 1 } : { number: nextKey++, writes: 0 };
      return [shape.model === 'list-append' ? 'append' : 'w', key, writes + 1];
    },
  );
  return { operations, next: { shape, random, keys, nextKey } };
}

/** The popularity of the keys falls by the same factor from one to the next. `share` is uniform in [0, 1). */
function chooseKey(share: number, { activeKeys, skew }: Required<TransactionShape>): number {
  if (activeKeys === 1 || skew === 1) return Math.floor(share * activeKeys);
  const factor = skew ** (1 / (activeKeys - 1));
  const reached = Math.log(1 + share * (factor ** activeKeys - 1)) / Math.log(factor);
  return activeKeys - 1 - Math.min(activeKeys - 1, Math.floor(reached));
}
