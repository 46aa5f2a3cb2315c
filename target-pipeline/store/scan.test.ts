import { describe, expect, it } from 'vitest';
import { defined } from '../runtime/defined.ts';
import { type Cluster, startCluster } from '../test-support/cluster.ts';
import { scanAll, scanEntries } from './scan.ts';

const scanOptions = { prefix: 'order/', openOnly: false, limit: 3, deadlineMs: 100 };

/**
 * Writes orders 00 to 19; those with an even number are open. During each write one replica is down, and it is a
 * different one each time.
 */
async function clusterWithOrders(): Promise<Cluster> {
  const cluster = await startCluster({ seed: 1 });
  const registers = cluster.registersOn('writer');
  for (let n = 0; n < 20; n += 1) {
    cluster.world.network.planCall = ({ to }) => (to === cluster.replicas[n % 3] ? { fate: 'refused' } : {});
    const key = `order/${String(n).padStart(2, '0')}`;
    await cluster.world.until(
      registers.change(key, () => ({ kind: 'set', value: n, open: n % 2 === 0, result: true }), { deadlineMs: 1_000 }),
    );
  }
  cluster.world.network.planCall = () => ({});
  return cluster;
}

describe('a scan over a read quorum', () => {
  it('finds every key for any page size, whichever replica is down', async () => {
    const cluster = await clusterWithOrders();
    for (const silent of [undefined, ...cluster.replicas]) {
      cluster.world.network.planCall = ({ to }) => (to === silent ? { fate: 'refused' } : {});
      for (const limit of [1, 3, 7, 100]) {
        const found = await cluster.world.until(scanAll(cluster.registersOn('reader'), { ...scanOptions, limit }));
        expect(found).toEqual(
          Array.from({ length: 20 }, (_, n) => ({ key: `order/${String(n).padStart(2, '0')}`, value: n })),
        );
      }
      const open = await cluster.world.until(
        scanAll(cluster.registersOn('reader'), { ...scanOptions, openOnly: true }),
      );
      expect(open).toHaveLength(10);
    }
  });

  it('reads each value linearizably, even if replicas disagree', async () => {
    const cluster = await clusterWithOrders();
    const [, silent = ''] = cluster.replicas;
    const found: unknown[] = [];
    let after: string | undefined;
    do {
      cluster.world.network.planCall = ({ to }) => (to === silent ? { fate: 'refused' } : {});
      const page = await cluster.world.until(
        scanEntries(cluster.registersOn('reader'), { ...scanOptions, deadlineMs: 1_000, ...defined({ after }) }),
      );
      found.push(...(page?.entries ?? []).map(({ value }) => value));
      after = page?.next;
    } while (after !== undefined);
    expect(found).toEqual(Array.from({ length: 20 }, (_, n) => n));
  });

  it('returns undefined, not an incomplete list, if only a minority of replicas responds', async () => {
    const cluster = await clusterWithOrders();
    cluster.world.network.planCall = ({ to }) => (to === 'replica-1' ? {} : { fate: 'refused' });
    const registers = cluster.registersOn('reader');
    expect(await cluster.world.until(scanAll(registers, scanOptions))).toBeUndefined();
    expect(await cluster.world.until(scanEntries(registers, scanOptions))).toBeUndefined();
  });
});
