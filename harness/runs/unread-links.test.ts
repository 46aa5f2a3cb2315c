import { expect, test } from 'vitest';
import type { ConnectionRecord } from '../../core/evidence/index.ts';
import { collectUnreadLinks } from './unread-links.ts';

function remarksOn(...connections: readonly Partial<ConnectionRecord>[]): readonly string[] {
  const links = collectUnreadLinks();
  const usual = { edge: 'api-1->db-1', port: 5432, protocol: 'tcp', ended: 'closed', faults: [] } as const;
  for (const one of connections)
    links.add({ ...usual, openedAt: 0, closedAt: 1, requestBytes: 1, responseBytes: 1, ...one });
  return links.remarks();
}

test('links that were read get no remark', () => {
  expect(remarksOn({}, { protocol: 'bytes' })).toEqual([]);
});

test('one remark names each unread link once, with the reason and what to do', () => {
  const others = [1, 2, 3, 4, 5].map((port) => ({ port, dark: 'unknown' }) as const);
  const [remark, ...more] = remarksOn({ dark: 'tls' }, { dark: 'tls' }, { dark: 'compression', port: 9 }, ...others);
  expect(more).toEqual([]);
  expect(remark).toContain("; api-1->db-1:5432 carried TLS (to open it, give the port the server's key");
  expect(remark).toContain('api-1->db-1:9 carried compression');
  expect(remark).toContain('api-1->db-1:3 and 2 more carried bytes that no reader knows');
});

test('a failed handshake of the proxy is told with its reason', () => {
  expect(remarksOn({ tlsProblem: 'with the caller: unknown ca' })).toEqual([
    expect.stringContaining('TLS failed on api-1->db-1:5432 (with the caller: unknown ca)'),
  ]);
});
