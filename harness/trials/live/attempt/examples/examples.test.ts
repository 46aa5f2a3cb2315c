import { expect, it } from 'vitest';
import type { TakeoverFacts } from '../../../../../core/evidence/takeover.ts';
import type { Exchange } from './exchanges.ts';
import { type NewRow, repeatedCallIn } from './repeated-call.ts';
import { staleWriteIn } from './stale-write.ts';

function exchange(from: string, receivedAt: number, status: number, headers = {}, body = '{"id":"r7"}') {
  const record = { from, to: 'bank', name: 'POST /refunds', protocol: 'http1', receivedAt, forwardedAt: 1, status };
  const view = { protocol: 'http1', headers };
  return { view, record, sent: 'POST /refunds\r\n\r\n{}', received: `HTTP/1.1\r\n\r\n${body}` } as unknown as Exchange;
}

it('shows only what tells a stale request from that of its successor, and no credential', () => {
  const headers = (token: string) => ({
    'x-fencing-token': token,
    authorization: `k${token}`,
    traceparent: token,
    a: 'b',
  });
  const all = [exchange('worker-2', 2, 200, headers('3')), exchange('worker-1', 1, 409, headers('2'), 'stale')];
  const facts = {
    ...{ pausedAt: 0, resumedAt: 5e9, successor: { node: 'worker-2', how: 'took over' } },
    staleWrite: { fate: 'refused', request: { at: 1 } },
  } as TakeoverFacts;
  const example = staleWriteIn(all, facts, new Map([['bank', 'listening\nrejected a stale token\ndone']]));
  expect(example).toMatchObject({ stale: { response: '409 stale' }, logLine: 'rejected a stale token' });
  expect(example?.stale.differing).toEqual({ 'x-fencing-token': '2', authorization: '***' });
});

it('shows a sender that has fenced itself with its read and its own log line', () => {
  const facts = {
    ...{ node: 'worker-1', pausedAt: 0, resumedAt: 5e9 },
    successor: { node: 'worker-2', how: 'took over', request: { at: 2 } },
    staleWrite: { fate: 'never sent', check: { name: 'SELECT lease', to: 'db', at: 3 } },
  } as TakeoverFacts;
  const exampleWith = (log: string) =>
    staleWriteIn([exchange('worker-2', 2, 200)], facts, new Map([['worker-1', log]]), 'select token from lease');
  const head = `2027-01-09T01:00:00.000Z  WARN 7 --- [order] [virtual-12] com.example.Lease${' '.repeat(99)}`;
  expect(exampleWith(`${head}: write rejected: stale fencing token 1 < 2`)).toMatchObject({
    stale: { from: 'worker-1', to: 'db', name: 'select token from lease' },
    ...{ logLine: 'write rejected: stale fencing token 1 < 2', loggedBy: 'worker-1', isRefused: true },
  });
  expect(exampleWith('Connection refused\nconnect ECONNREFUSED')).not.toHaveProperty('logLine');
  expect(exampleWith('ConditionalRejectingErrorHandler : the listener failed')).not.toHaveProperty('logLine');
});

it('shows the row of the table of money, with its times last, whatever the other tables are called', () => {
  const calls = [exchange('worker-1', 1, 200), exchange('worker-1', 2e6, 200)] as const;
  const rows: NewRow[] = [
    { table: 'payments.audit_log', row: { id: 'r7' }, role: 'bookkeeping' },
    { table: 'payments.zahlungen', row: { at: '@2027-01-09', id: 'r7' }, role: 'refund' },
  ];
  const example = repeatedCallIn(calls, calls[0], rows);
  expect([example?.table, Object.keys(example?.row ?? {})]).toEqual(['payments.zahlungen', ['id', 'at']]);
  expect(repeatedCallIn(calls, calls[0], rows.slice(0, 1))).toBeUndefined();
});

it('shows the row of a repeated call only if no other could be its second', () => {
  const calls = [exchange('worker-1', 1, 200), exchange('worker-1', 2e6, 200)] as const;
  const rowOf = (...ids: string[]) =>
    repeatedCallIn(
      calls,
      calls[0],
      ids.map((id) => ({ table: 'refunds', row: { id }, role: 'refund' })),
    )?.row;
  expect([rowOf('x1', 'r7'), rowOf('x1', 'x2'), rowOf()]).toEqual([{ id: 'r7' }, undefined, undefined]);
});
