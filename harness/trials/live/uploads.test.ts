/** Simulated shops that keep a receipt of each order, as an object of S3 or as a file. */

import { describe, expect, test } from 'vitest';
import type { TrafficRecord } from '../../../core/evidence/index.ts';
import type { RunningSystem } from '../../learn/instance/running-system.ts';
import { allRows } from '../../system/index.ts';
import type { Row, Table } from '../../system/stores/state.ts';
import { type Blueprint, plainShop } from './test-support/blueprints.ts';
import { type Explored, exploreSimulated } from './test-support/index.ts';

/**
 * When the receipt is written. `once paid`: together with the order's last state, which is right. `after the cache`:
 * after a write whose error the shop swallows. `before each commit`: under a new name each time.
 */
type Moment = 'once paid' | 'after the cache' | 'before each commit';

interface Receipts {
  readonly kind: 'object' | 'file';
  readonly moment: Moment;
  /** A finished order has the name of its receipt in a column. */
  readonly areNamed?: boolean;
  /** What the table of orders is called. */
  readonly table?: string;
}

const isAt = (moment: Moment, { name, status, outcome }: TrafficRecord): boolean =>
  moment === 'after the cache'
    ? name === 'SET cache' && outcome === 'completed' && status === 200
    : moment === 'before each commit' && name === 'INSERT orders';

function withReceipts(
  { kind, moment, areNamed, table: name = 'orders' }: Receipts,
  system: RunningSystem,
): RunningSystem {
  const written: string[] = [];
  let requests = 0;
  system.plane.onTraffic((record) => {
    requests += 1;
    if (isAt(moment, record)) written.push(`receipts/r${requests}.pdf`);
  });
  const rowOf = (place: string, size: number): readonly [string, Row] => [
    `api/${place}`,
    { [kind === 'file' ? 'path' : 'key']: place, size },
  ];
  const named = (table: Table): Table => ({
    ...table,
    name,
    rows: new Map([...allRows(table)].map(([key, row]) => [key, { ...row, receipt: `r${String(row['id'])}.pdf` }])),
  });
  const read: RunningSystem['state']['read'] = async () => {
    const { tables, ...rest } = await system.state.read();
    const orders = [...allRows(tables.find((table) => table.name === 'orders')).values()];
    const paid = orders.filter(({ state }) => state !== 'pending').map(({ id }) => `receipts/r${String(id)}.pdf`);
    const receipts = (moment === 'once paid' ? paid : written).map((place) => rowOf(place, 900));
    const log = kind === 'file' ? [rowOf('access.log', requests)] : [];
    const others = tables.map((table) => (areNamed && table.name === 'orders' ? named(table) : table));
    return { ...rest, tables: [...others, { name: 'shop/receipts', kind, rows: new Map([...receipts, ...log]) }] };
  };
  return { ...system, state: { ...system.state, read } };
}

const shop: Blueprint = { ...plainShop, noise: ['cache'] };

const explore = (receipts: Receipts): Promise<Explored> =>
  exploreSimulated(shop, { system: (system) => withReceipts(receipts, system) });

const summariesOf = ({ endings }: Explored, kind: string): readonly string[] =>
  endings.flatMap((ending) => (ending.kind === kind ? ending.summary : []));

describe.each(['object', 'file'] as const)('with each receipt as one %s', (kind) => {
  test('a shop that never loses one is valid', async () => {
    const { verdict, summary, notCompared = [] } = await explore({ kind, moment: 'once paid', areNamed: true });
    expect(verdict, summary).toBe('valid');
    expect(notCompared).toEqual([]);
  });

  test('one that is missing after success is lost', async () => {
    const explored = await explore({ kind, moment: 'after the cache' });
    expect(explored.verdict).toBe('invalid');
    expect(summariesOf(explored, 'lost')).toEqual([expect.stringContaining('shop/receipts')]);
    expect(summariesOf(explored, 'torn')).toEqual([]);
  });

  test('a finished order that names a missing one is torn, also without an answer', async () => {
    const explored = await explore({ kind, moment: 'after the cache', areNamed: true });
    expect(summariesOf(explored, 'torn')).toEqual([
      expect.stringMatching(/^orders\.receipt points at an? \w+ that is/),
    ]);
  });

  test('an orphan is only to review, also beside the one that counts', async () => {
    const { verdict, summary, endings } = await explore({ kind, moment: 'before each commit' });
    expect(verdict, summary).toBe('unknown');
    expect(endings.flatMap(({ excuses = [] }) => excuses.map(({ id }) => id))).toContain('orphaned-upload');
    expect(endings.map((ending) => ending.summary).join()).not.toContain('mail');
  });
});

test.each([
  ['versions', ['versions.receipt points at an object that is missing in shop/receipts']],
  ['upload_log', []],
])('of tables that look like bookkeeping, %s makes these endings torn: %j', async (table, summaries) => {
  const explored = await explore({ kind: 'object', moment: 'after the cache', areNamed: true, table });
  expect(summariesOf(explored, 'torn')).toEqual(summaries);
});
