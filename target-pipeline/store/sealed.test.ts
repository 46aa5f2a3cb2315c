/** Values that replicas keep as text, from a proposer through HTTP and the log, and back. */
import { describe, expect, it } from 'vitest';
import { createVirtualWorld } from '../runtime/virtual.ts';
import { acceptorRules } from './acceptor.ts';
import { openRecoveringAcceptor } from './recovering-acceptor.ts';
import { createReplicaPeer } from './replica-peer.ts';
import { createReplicaService } from './replica-service.ts';

const ballot = [0, 1, 'p'] as const;

async function replica(compactBytesMin = 1_000_000) {
  const world = createVirtualWorld({ seed: 1 });
  const node = world.node('replica-1');
  const { runtime } = world.node('order-1');
  const url = 'http://replica-1:7000';
  const start = async (): Promise<void> => {
    const options = { replica: 'replica-1', directory: 'data', rules: acceptorRules, compactBytesMin };
    const handler = createReplicaService(await world.until(openRecoveringAcceptor(node.runtime, options)));
    await world.until(node.runtime.transport.listen({ host: 'replica-1', port: 7000, maxBodyBytes: 1e6, handler }));
  };
  await start();
  const accept = async (key: string, body: string, headers: Record<string, string>): Promise<number> =>
    (
      await world.until(
        runtime.transport.request({
          url: `${url}/replica/accept/${key}`,
          method: 'POST',
          deadlineMs: 1000,
          headers,
          body,
        }),
      )
    ).status;
  const restart = (): Promise<void> => {
    node.crash();
    return start();
  };
  return { world, peer: createReplicaPeer(runtime, 'replica-1', url), accept, restart };
}

describe('a value that a replica keeps as text', () => {
  const values = [null, 0, 'line\nbreak "}}', { größe: '📦', value: { open: true } }, [1, [2]]];

  it.each([1_000_000, 1])(
    'comes back in reads, scans and promises after a restart, with compaction from %i bytes',
    async (compactBytes) => {
      const { world, peer, restart } = await replica(compactBytes);
      const cells = values.map((value, at) => ({
        key: `k${at}`,
        ballot,
        envelope: { value, operationIds: ['ä'], open: at === 1 },
      }));
      for (const cell of cells)
        expect(await world.until(peer.accept({ ...cell, from: 'nöde' }, 1000))).toEqual({ kind: 'accepted' });
      await restart();
      expect(await world.until(peer.scan({ prefix: '', limit: 9, openOnly: false }, 1000))).toEqual({ cells });
      expect(await world.until(peer.scan({ prefix: '', limit: 2, openOnly: false }, 1000))).toEqual({
        cells: cells.slice(0, 2),
        next: 'k1',
      });
      for (const { key, envelope } of cells) {
        expect(await world.until(peer.read(key, 1000))).toEqual({ ballot, envelope });
        expect(await world.until(peer.prepare({ key, ballot: [0, 2, 'p'], from: 'p' }, 1000))).toEqual({
          kind: 'promised',
          ballot,
          envelope,
        });
      }
    },
  );

  const before = '{"ballot":[0,1,"p"],"from":"p","envelope":{"operationIds":[],"open":false,"value":';

  it.each(['0', '2', '4', '999', '-1', 'three'])('is refused if its length is wrong: %s', async (length) => {
    const { accept } = await replica();
    expect(await accept('k', `${before}123}}`, { 'x-value-bytes': length })).toBe(400);
    expect(await accept('k', `${before}123}}`, { 'x-value-bytes': '3' })).toBe(200);
  });

  it('is no JSON, and still the replica starts again and serves other keys, also those sent without a length', async () => {
    const { world, peer, accept, restart } = await replica();
    expect(await accept('broken', `${before}{\n{}}`, { 'x-value-bytes': '3' })).toBe(200);
    expect(await accept('plain', `${before}7}}`, {})).toBe(200);
    await restart();
    expect((await world.until(peer.read('plain', 1000))).envelope?.value).toBe(7);
  });
});
