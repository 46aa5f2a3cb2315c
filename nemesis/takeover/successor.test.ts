import { expect, it } from 'vitest';
import type { TrafficRecord } from '../../core/evidence/index.ts';
import { successionIn } from './successor.ts';
import type { Sent } from './watch.ts';
import type { JobRequest } from './work.ts';

const known = (does: JobRequest['does'], name: string): JobRequest => ({
  to: 'db',
  name,
  does,
  namesCustomer: false,
  isShared: false,
});
const poll = known('start', 'SELECT jobs');
const claim = known('write', 'UPDATE jobs');
const commit = known('commit', 'COMMIT');
const pay = known('write', 'INSERT payouts');

function sentBy(from: string, request: JobRequest, at: number, hasEnded = false): Sent {
  const head = {
    protocol: 'postgres',
    name: request.name,
    path: '',
    transaction: from,
    receivedAt: at,
    endedAt: at,
  } as TrafficRecord;
  return { from, to: 'db', head, like: [request], customers: [], values: new Map(), ...(hasEnded && { record: head }) };
}

it.each([
  ['is no successor if the work comes after the claim', [poll, claim, commit, pay], undefined],
  ['is a successor if the lock covers the whole job', [poll, claim, pay, commit], 'blocked'],
])('a poll that waits for the paused node %s', (_what, requests, how) => {
  const held = sentBy('worker-1', claim, 2);
  const sent = [sentBy('worker-1', poll, 1, true), held, sentBy('worker-2', poll, 3)];
  const point = {
    job: { role: 'worker', requests, durationMs: 10 },
    request: claim,
    kind: 'write',
    place: '',
  } as const;
  expect(successionIn({ sent, held, point, isAlone: false, until: 5e9 })?.how).toBe(how);
});

it.each([
  ['this customer', 'ann', 'took over'],
  ['the customer of an earlier trial', 'bob', undefined],
])('alone, another node that claims and does the job of %s is judged by that', (_whose, customer, how) => {
  const held = { ...sentBy('worker-1', pay, 2), customers: ['ann'] };
  const paying = { ...sentBy('worker-2', pay, 4, true), customers: [customer] };
  const applied = (one: Sent): Sent => ({
    ...one,
    record: { ...one.head, effect: 'applied', outcome: 'completed', status: 200 } as TrafficRecord,
  });
  const sent = [held, applied(sentBy('worker-2', claim, 3)), applied(paying)];
  const job = { role: 'worker', requests: [claim, pay], durationMs: 10 };
  const point = { job, request: pay, kind: 'write', place: '' } as const;
  expect(successionIn({ sent, held, point, isAlone: true, until: 5e9 })?.how).toBe(how);
});
