/**
 * Guesses what an earlier run left in a queue, a stack, a set, a log or several registers: the values that operations
 * returned, although no operation had put them there. The caller has to judge the history again to find out whether the
 * guess explains it.
 */
import type { Model } from '../../../../checkers/index.ts';
import type { Operation } from '../../../../core/history/index.ts';

/** A longer list would not help a reader. */
const mostValues = 100;

type Guess = (operations: readonly Operation[]) => unknown;

const guesses: Readonly<Record<string, Guess>> = {
  'fifo-queue': (operations) => unexpected(operations, 'enqueue', 'dequeue'),
  'unordered-queue': (operations) => unexpected(operations, 'enqueue', 'dequeue'),
  stack: (operations) => [...unexpected(operations, 'push', 'pop')].reverse(),
  set: (operations) => unexpected(operations, 'add', 'read'),
  'append-log': (operations) => unexpected(operations, 'append', 'read'),
  'multi-register': registersBeforeWrites,
};

/**
 * Returns the guessed initial states by key. `undefined` stands for operations without a key. Objects that probably
 * began empty are left out.
 */
export function statesLeftOver(
  operations: readonly Operation[],
  model: Model<unknown>,
): ReadonlyMap<string | undefined, unknown> {
  const found = new Map<string | undefined, unknown>();
  const guess = guesses[model.name];
  if (guess === undefined) return found;
  const keyOf = ({ key }: Operation): string | undefined => (model.partition === undefined ? key : undefined);
  let count = 0;
  for (const [key, own] of Map.groupBy(operations, keyOf)) {
    const state = guess(own) as object;
    const size = Object.keys(state).length;
    count += size;
    if (size > 0) found.set(key, state);
  }
  return count > mostValues ? new Map() : found;
}

/** The values that were returned but never inserted, each once, in the order of their first appearance. */
function unexpected(operations: readonly Operation[], insert: string, look: string): readonly unknown[] {
  const inserted = new Set(operations.flatMap(({ f, value }) => (f === insert ? [JSON.stringify(value)] : [])));
  const found = new Map<string, unknown>();
  for (const { f, type, value } of operations) {
    if (f !== look || type !== 'ok' || value === null) continue;
    for (const one of Array.isArray(value) && look === 'read' ? (value as readonly unknown[]) : [value]) {
      const name = JSON.stringify(one);
      if (!inserted.has(name)) found.set(name, found.get(name) ?? one);
    }
  }
  return [...found.values()];
}

/** The first value that was read from each register, if no write to it had begun. */
function registersBeforeWrites(operations: readonly Operation[]): Readonly<Record<string, unknown>> {
  const found = new Map<string, unknown>();
  const written = new Set<string>();
  for (const { f, type, value } of operations) {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) continue;
    for (const [name, content] of Object.entries(value)) {
      if (f === 'write' && type === 'invoke') written.add(name);
      else if (f === 'read' && type === 'ok' && !written.has(name) && !found.has(name) && content !== null)
        found.set(name, content);
    }
  }
  return Object.fromEntries(found);
}
