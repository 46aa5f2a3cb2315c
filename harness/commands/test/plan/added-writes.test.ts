import { expect, it } from 'vitest';
import { type Effect, parseLine } from '../../../../checkers/effects/index.ts';
import { leavingOut } from '../../../../checkers/effects/model/index.ts';
import type { TrafficRecord } from '../../../../core/evidence/index.ts';
import type { SeenSeam } from '../../../plan/index.ts';
import { addedWritesIn, singleRecordsIn } from './added-writes.ts';

type Request = readonly [to: string, name: string, record?: Partial<TrafficRecord>];

const seamsOf = (requests: readonly Request[]): readonly SeenSeam[] =>
  requests.map(([to, name, given], at) => {
    const occurrence = requests.slice(0, at + 1).filter((one) => one[1] === name).length;
    const protocol = to === 'db' ? 'postgres' : 'http1';
    const record = { protocol, purpose: 'work', effect: 'applied', faults: [], path: name, ...given };
    const view = { mayWrite: true, shape: given?.shape };
    const request = `${name} #${occurrence}`;
    return { from: 'api', to, name, request, occurrence, callees: new Set([to]), record, view } as unknown as SeenSeam;
  });

const orderIn = (state: string) => [{ ...parseLine(`orders state=${state}`), kind: 'rows', is: 'added' } as Effect];
const debit: Request = ['bank', 'POST /entries', { requestDigest: 'debit' }];
const reserve: Request = ['db', 'UPDATE stock', { shape: 'minus' }];
const usual = { seams: seamsOf([debit, reserve]), states: [[], orderIn('paid')] };

const addedBy = (further: Request, state: string, hasRestarted = false) =>
  addedWritesIn({ seams: seamsOf([debit, reserve, further]), effects: orderIn(state), usual, hasRestarted }).map(
    ({ seam }) => seam.request,
  );

it.each<[string, Request, string]>([
  ['a write to a store', ['db', 'INSERT refunds'], 'INSERT refunds #1'],
  ['another statement of a usual name', ['db', 'UPDATE stock', { shape: 'plus' }], 'UPDATE stock #2'],
  ['a second use of a usual statement', reserve, 'UPDATE stock #2'],
  ['a second use of a usual route', ['bank', 'POST /entries', { requestDigest: 'credit' }], 'POST /entries #2'],
])('takes %s for a compensation', (_, request, expected) => expect(addedBy(request, 'failed')).toEqual([expected]));

it.each<[string, Request, string]>([
  ['a retry with the same body', debit, 'failed'],
  ['a retry with another body', ['bank', 'POST /entries', { requestDigest: 'later' }], 'paid'],
  ['a retry of a statement', reserve, 'paid'],
  ['a try that the first fault has hit', ['bank', 'POST /entries', { faults: ['request-dropped'] }], 'failed'],
  ['a read', ['db', 'SELECT orders', { effect: 'none' }], 'failed'],
  ['the write of a rare job', ['db', 'DELETE sessions'], 'paid'],
])('does not take %s for one', (_, request, state) => expect(addedBy(request, state)).toEqual([]));

it('tells what a node writes at its start from what it does for the customer', () => {
  const requests: Request[] = [
    ['db', 'INSERT workers'],
    ['db', 'UPDATE orders'],
    ['db', 'INSERT refunds', { journeys: ['a'] }],
  ];
  expect(requests.flatMap((one) => addedBy(one, 'failed', true))).toEqual(['UPDATE orders #1', 'INSERT refunds #1']);
});

it('takes no write between the tries of a job for one', () => {
  const lost: Request = ['carrier', 'POST /labels', { faults: ['request-dropped'] }];
  const seams = seamsOf([debit, reserve, lost, reserve, lost]);
  expect(addedWritesIn({ seams, effects: orderIn('failed'), usual, hasRestarted: false })).toEqual([]);
});

it('takes a usual row with another version for no compensation, but a new row for one', () => {
  const rows = (...lines: string[]) => lines.map((line) => ({ ...parseLine(line), key: line, kind: 'rows' as const }));
  const compared = (some: readonly Effect[]) => leavingOut(some, (name) => name === 'orders.version');
  const effects = rows('orders state=done version=4', 'refunds cents=5');
  expect(singleRecordsIn(effects, rows('orders state=done version=3'), compared)).toEqual(['refunds cents=5']);
});
