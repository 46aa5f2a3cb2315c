import { describe, expect, it } from 'vitest';
import { createVirtualWorld } from '../../../runtime/virtual.ts';
import { EventualBook } from './eventual-book.ts';

const fence = { scope: 'orders', token: 1 };

function setUp() {
  const world = createVirtualWorld({ seed: 1 });
  const node = world.node('inventory-1');
  const open = (runtime = node.runtime) =>
    world.until(
      EventualBook.open(runtime, {
        node: 'inventory-1',
        directory: 'data',
        catalogue: new Map([['apple', 1000]]),
        compactBytesMin: 2_000,
      }),
    );
  const reserve = (book: EventualBook, n: number) => {
    const hlc = `${String(n).padStart(12, '0')}.0000.n`;
    const request = {
      orderId: `o${n}`,
      quantity: 1,
      key: `k${n}`,
      fingerprint: 'f',
      ticket: [1, 0] as const,
      cause: hlc,
      hlc,
    };
    return world.until(
      book.reserve(
        { sku: 'apple', initial: 1000, request, removable: { lowWaterMark: undefined, beforeHlc: '' } },
        fence,
      ),
    );
  };
  return { world, node, open, reserve };
}

describe('an eventual book', () => {
  it('compacts its log only after the log has grown enough, even if the stock is large', async () => {
    const { node, open, reserve } = setUp();
    const book = await open();
    for (let n = 0; n < 400; n += 1) await reserve(book, n);
    const [file] = await node.runtime.disk.list('data');
    expect(Number(file?.replace('wal-', ''))).toBeLessThan(10);
    node.crash();
    expect((await open()).counters('apple').reserved).toBe(400);
  });

  it('continues when a full disk has room again, and loses no later reservation', async () => {
    const { world, node, open, reserve } = setUp();
    const book = await open();
    await reserve(book, 1);
    node.disk.failNext('append');
    await expect(reserve(book, 2)).rejects.toThrow('append');
    await world.advance(1_000);
    expect(await reserve(book, 2)).toMatchObject({ answer: { outcome: 'reserved' } });
    await reserve(book, 3);
    node.crash();
    expect([...(await open()).entries('apple').keys()]).toEqual(['o1', 'o2', 'o3']);
  });

  it('continues after a compaction that failed because the disk was full', async () => {
    const { node, open, reserve } = setUp();
    const { disk } = node.runtime;
    let compactions = 0;
    const openAppend: typeof disk.openAppend = (path) => {
      if (path.endsWith('compacting')) {
        compactions += 1;
        if (compactions === 1) node.disk.failNext('append');
      }
      return disk.openAppend(path);
    };
    const book = await open({ ...node.runtime, disk: { ...disk, openAppend } });
    for (let n = 1; n <= 30 && compactions === 0; n += 1) await reserve(book, n);
    expect(compactions).toBe(1);
    expect(await reserve(book, 1)).toMatchObject({ kind: 'duplicate', answer: { outcome: 'reserved' } });
  });

  it('recognizes a repeated release and refuses a different one with the same key, also after a restart', async () => {
    const { world, node, open, reserve } = setUp();
    const release = (book: EventualBook, fingerprint: string) => {
      const hlc = '000000000002.0000.n';
      const request = { orderId: 'o1', key: 'r1', fingerprint, ticket: [1, 0] as const, cause: hlc, hlc };
      return world.until(book.release({ sku: 'apple', initial: 1000, request }, fence));
    };
    const book = await open();
    await reserve(book, 1);
    expect((await release(book, 'f')).kind).toBe('apply');
    node.crash();
    const again = await open();
    expect([(await release(again, 'f')).kind, (await release(again, 'g')).kind]).toEqual(['duplicate', 'mismatch']);
  });
});
