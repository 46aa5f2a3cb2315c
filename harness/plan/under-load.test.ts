import { expect, it } from 'vitest';
import { trialsAt } from './plan.ts';
import type { SeenSeam } from './seams.ts';
import { everyTryTrialsAt, isPlannedUnderLoad, whyNotPlanned } from './under-load.ts';

const seams = (
  [
    ['api', 'db', 'SELECT', { effect: 'none' }],
    ['api', 'db', 'UPDATE', { effect: 'pending', transaction: 'a' }],
    ['api', 'db', 'COMMIT', { effect: 'applied', transaction: 'a' }],
    ['worker', 'broker', 'deliver', { purpose: 'delivery' }],
    ['worker', 'db', 'INSERT', { effect: 'applied' }],
    ['worker', 'broker', 'ack', { purpose: 'ack' }],
  ] as const
).map(([from, to, request, record], atMs) => ({
  ...{ from, to, request, name: request, atMs, callees: new Set([to]) },
  record: { purpose: 'work', path: '', from, to, receivedAt: atMs, endedAt: atMs, protocol: 'postgres', ...record },
  view: { isOneWay: to === 'broker' },
})) as unknown as SeenSeam[];

const planOf = (nemesis: string): readonly string[] =>
  trialsAt('order', seams, () => 1)
    .filter((trial) => isPlannedUnderLoad(nemesis, trial, seams))
    .flatMap(({ failures }) => failures.map(({ failure, seam }) => `${failure} ${seam.request}`));

it('loses the response of each durable write, and outside a transaction also by an orderly close', () => {
  expect(planOf('lost-response')).toEqual(['lost-response COMMIT', 'lost-response INSERT', 'closed INSERT']);
});

it('loses each write and acknowledgement, also inside a transaction, and no read', () => {
  expect(planOf('lost-request')).toEqual(['UPDATE', 'COMMIT', 'INSERT', 'ack'].map((name) => `lost-request ${name}`));
});

it('kills a caller after each durable write, a broker at a delivery, and a consumer before its first write', () => {
  expect(planOf('kill')).toEqual([
    'kill-caller COMMIT',
    'kill-broker deliver',
    'kill-caller INSERT',
    'kill-before INSERT',
  ]);
});

it('says why an acknowledgement has no lost response and no kill, and gives no reason for a read', () => {
  const [read, ack] = [seams[0], seams.at(-1)] as [SeenSeam, SeenSeam];
  expect(whyNotPlanned('lost-response', ack, seams)).toBe('it has no response');
  expect(whyNotPlanned('kill', ack, seams)).toContain('before its next write');
  expect(whyNotPlanned('kill', read, seams)).toBeUndefined();
});

it("loses every try of a job's write, but not of one for which a customer waits", () => {
  const named = seams.map((seam) => ({ ...seam, name: `${seam.name} invoices`, view: { key: undefined } }) as never);
  const request = { from: 'client', to: 'api', request: 'POST', name: 'POST', atMs: 0, callees: new Set(['api']) };
  const all = [{ ...request, record: { ...request, path: '', receivedAt: 0, endedAt: 2 } } as never, ...named];
  const trials = ['lost-request', 'lost-response'].flatMap((nemesis) =>
    everyTryTrialsAt(nemesis, 'order', all, (role) => Number(role !== 'client')),
  );
  expect(trials.map(({ name }) => name)).toEqual(['order: lost-requests worker>db INSERT']);
});
