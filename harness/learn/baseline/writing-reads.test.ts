import { expect, it } from 'vitest';
import type { Masks } from '../effects/index.ts';
import type { CleanRun } from './clean-run.ts';
import { writingReads } from './writing-reads.ts';

const masks = { compared: (state: unknown) => state, leavesOut: () => false } as unknown as Masks;
const shipment = { table: 'shipments', kind: 'rows', key: '1', is: 'added', cells: new Map([['sku', 'book']]) };

/** The harness holds the GET from 10 to 20, and it is answered at 30. */
const runWith = (writtenAt: number) =>
  ({
    visit: { steps: [{ name: 'POST /orders' }, { name: 'GET /order' }] },
    earlier: [[], []],
    changes: [shipment],
    seams: [
      { from: 'client', to: 'api', name: 'GET /order', record: { receivedAt: 10, forwardedAt: 20, endedAt: 30 } },
      { from: 'api', to: 'db', name: 'INSERT shipments', record: { receivedAt: writtenAt, effect: 'applied' } },
    ],
  }) as unknown as CleanRun;

it.each([
  ['while it is served, in every run', 25, 25, ['GET /order']],
  ['while the harness holds it', 15, 15, []],
  ['while it is served, but later in another run', 25, 35, []],
])('a GET and a write %s', (_, ofPaced, ofPlain, names) => {
  const runs = { plain: [runWith(ofPlain)] as const, paced: [runWith(ofPaced), runWith(ofPaced)] };
  expect([...writingReads(masks, runs, () => false).keys()]).toEqual(names);
});
