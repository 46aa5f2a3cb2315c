/**
 * Reads, writes and compare-and-sets on a few quorum registers, for the linearizability checker.
 *
 * There are few keys, so that each has concurrent operations. By default values are 0 to 4, so a compare-and-set finds
 * its expected value about one time in five. With unique writes, no value is written twice to a key. Then the checker
 * can judge far longer histories, and each compare-and-set expects the value that was last seen.
 */

import type { Operation } from '../../../core/history/index.ts';
import { Refusal } from '../client/index.ts';
import { createRandom, type OperationTemplate, type Random, type Seed, unfold } from '../generator/index.ts';
import { type Workload, type WorkloadFunctions, withLoad } from './workload.ts';

export interface RegistersOptions {
  readonly keyCount?: number;
  /** Never write the same value twice to a key. */
  readonly uniqueWrites?: boolean;
}

const defaultKeyCount = 5;
const readShare = 0.5;
const writeShare = 0.25;
const largestValue = 4;

interface RegistersState {
  readonly random: Random;
  readonly keys: readonly string[];
  /** The last unique value that an operation got; absent when values repeat. */
  readonly lastUnique: number | undefined;
  /** With unique writes: the last value of each key that a client read or wrote. */
  readonly seen: ReadonlyMap<string, unknown>;
}

function learn(state: RegistersState, event: Operation): RegistersState {
  if (state.lastUnique === undefined || event.type !== 'ok' || event.key === undefined) return state;
  return { ...state, seen: new Map(state.seen).set(event.key, valueAfter(event)) };
}

/** The value of the register after a successful operation. */
function valueAfter({ f, value }: Operation): unknown {
  return f === 'cas' && Array.isArray(value) ? (value as readonly unknown[])[1] : value;
}

function draw(before: RegistersState): { readonly template: OperationTemplate; readonly next: RegistersState } {
  const state = { ...before, random: before.random.clone() };
  const { random, keys, lastUnique, seen } = state;
  const key = random.pick(keys);
  const kind = random.float();
  if (kind < readShare) return { template: { f: 'read', key }, next: state };
  const value = lastUnique === undefined ? random.int(0, largestValue) : lastUnique + 1;
  const next = lastUnique === undefined ? state : { ...state, lastUnique: lastUnique + 1 };
  if (kind < readShare + writeShare) return { template: { f: 'write', key, value }, next };
  const expected = lastUnique === undefined ? random.int(0, largestValue) : (seen.get(key) ?? null);
  return { template: { f: 'cas', key, value: [expected, value] }, next };
}

/**
 * The result of a read, from the value that the target's `accept` returned. Clients write only whole numbers, so any
 * other value was read from the wrong part of the response. Without this error, the store would be blamed for it. Many
 * stores return numbers as strings.
 */
function valueRead(accepted: unknown): number | null {
  const value = typeof accepted === 'string' && /^\d+$/.test(accepted) ? Number(accepted) : accepted;
  if (value === null || (typeof value === 'number' && Number.isSafeInteger(value))) return value;
  throw new Error(
    `expected \`accept\` to return the number that was written, or null if none was, got ${JSON.stringify(accepted)}`,
  );
}

/**
 * The result of a write is its argument, whatever the response contains. Only `false` means that the target did not
 * write.
 */
const functions: WorkloadFunctions = {
  read: { pure: true, result: valueRead },
  write: {
    mustBeDone: true,
    result: (answer, { value }) => {
      if (answer === false) throw new Error('the target responded that it did not write');
      return value;
    },
  },
  cas: {
    dispensable: true,
    mustBeDone: true,
    result: (answer, { value }) => {
      if (answer === false) throw new Refusal('cas-mismatch', 'the target responded that it did not replace the value');
      return value;
    },
  },
};

/** The workload with another number of keys, or with unique values. */
export function createRegisters(options: RegistersOptions = {}): Workload {
  const { keyCount = defaultKeyCount, uniqueWrites = false } = options;
  return withLoad({
    name: uniqueWrites ? 'unique-registers' : 'registers',
    description: `Reads, writes and compare-and-sets on a few quorum registers${uniqueWrites ? ', never the same value twice' : ''}.`,
    defaults: { ratePerSecond: 300, concurrency: 30, opDeadlineMs: 5000 },
    checkers: ['linearizable', 'availability', 'latency', 'stats'],
    functions,
    operations: (seed: Seed, keySuffix = '') =>
      unfold<RegistersState>({
        state: {
          random: createRandom(seed, 'workload/registers/operations'),
          keys: Array.from({ length: keyCount }, (_, position) => `r-${position + 1}${keySuffix}`),
          lastUnique: uniqueWrites ? 0 : undefined,
          seen: new Map(),
        },
        draw,
        learn,
      }),
  });
}

export const registers = createRegisters();

/**
 * Unique values show which write a read returned. With repeated values, a write that took effect twice looks like
 * another write.
 */
export const uniqueRegisters = createRegisters({ uniqueWrites: true });
