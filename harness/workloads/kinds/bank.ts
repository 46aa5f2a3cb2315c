/** Moves money between accounts and reads all balances. Money must neither appear nor vanish. */
import { workloadFrom } from './define.ts';

const accountCount = 8;
const openingBalance = 100;
const largestAmount = 5;
const readShare = 0.3;

/** Databases return rows, other stores an object. The checker compares objects. */
function balancesOf(answer: unknown): Readonly<Record<string, number>> {
  const rows = Array.isArray(answer) ? answer.map(entryOf) : Object.entries((answer ?? {}) as object);
  if (rows.length === 0)
    throw new Error('expected the balance of each account, such as [{ id: 0, balance: 100 }] or { 0: 100 }, got none');
  return Object.fromEntries(rows.map(([account, balance]) => [account, numberIn(balance)]));
}

function entryOf(row: unknown): readonly [string, unknown] {
  if (Array.isArray(row) && row.length === 2) return [String(row[0]), row[1]];
  const { id, balance } = (row ?? {}) as { readonly id?: unknown; readonly balance?: unknown };
  if (id === undefined || balance === undefined)
    throw new Error(`expected a row such as { id: 0, balance: 100 }, got ${JSON.stringify(row)}`);
  return [String(id), balance];
}

/** Databases return large numbers as strings. */
function numberIn(balance: unknown): number {
  const number = typeof balance === 'string' && balance.trim() !== '' ? Number(balance) : balance;
  if (typeof number === 'number' && Number.isFinite(number)) return number;
  throw new Error(`expected a balance that is a number, got ${JSON.stringify(balance)}`);
}

export const bank = workloadFrom({
  name: 'bank',
  description: `Moves money between ${accountCount} accounts, and reads all balances.`,
  checkers: ['bank', 'availability', 'latency', 'stats'],
  rate: 100,
  clients: 10,
  initial: Object.fromEntries(Array.from({ length: accountCount }, (_, account) => [account, openingBalance])),
  operations: { transfer: {}, read: { readOnly: true, result: balancesOf } },
  next: ({ random }) => {
    if (random.float() < readShare) return { f: 'read' };
    const from = random.int(0, accountCount - 1);
    const to = (from + random.int(1, accountCount - 1)) % accountCount;
    return { f: 'transfer', value: { from, to, amount: random.int(1, largestAmount) } };
  },
  last: [{ f: 'read' }],
});
