/** Sagas that are held up for longer than the inventory's retention time. The whole pipeline runs on virtual time. */
import { describe, expect, it } from 'vitest';
import { defined } from './runtime/defined.ts';
import type { VirtualCall } from './runtime/virtual.ts';
import { settleAndAudit } from './test-support/audit.ts';
import { basket, cancelFor, place, placeFor } from './test-support/customer.ts';
import { namesOf, type Pipeline, startPipeline } from './test-support/pipeline.ts';

const retentionMs = 500;
const apples = { ...basket, items: [{ sku: 'apple', quantity: 1 }] };
const start = (bug?: string): Promise<Pipeline> =>
  startPipeline({ seed: 3, environment: { RETENTION_MS: String(retentionMs) }, ...defined({ bug }) });

async function placeOne(pipeline: Pipeline, key: string, body: unknown = apples): Promise<string> {
  return String((await pipeline.world.until(placeFor(pipeline, key, body), 30_000)).body['orderId']);
}

/** Lets several retention times pass, with orders that make the inventory remove what it may. */
async function keepSelling(pipeline: Pipeline, name: string): Promise<void> {
  for (let n = 0; n < 5; n += 1) {
    await placeOne(pipeline, `${name}-${n}`);
    await pipeline.world.advance(2 * retentionMs);
  }
}

async function ordersWithApples(pipeline: Pipeline): Promise<readonly string[]> {
  const { body } = await pipeline.world.until(pipeline.call('order-1', 'GET', '/ledger/stock'));
  const entries = body['entries'] as readonly { sku: string; reservations: readonly { orderId: string }[] }[];
  return entries.find(({ sku }) => sku === 'apple')?.reservations.map(({ orderId }) => orderId) ?? [];
}

const isWriteOf = ({ path }: VirtualCall, orderId: string): boolean =>
  decodeURIComponent(path) === `/replica/accept/order/${orderId}`;

/** Cancels a confirmed order, whose saga is held up by refusing the requests that `isRefused` selects. */
async function cancelSlowly(
  pipeline: Pipeline,
  isRefused: (call: VirtualCall, orderId: string) => boolean,
  changesLeader: boolean,
): Promise<readonly string[]> {
  const { world } = pipeline;
  const orderId = await placeOne(pipeline, 'held-up');
  await world.advance(1_000);
  world.network.planCall = (call) => (isRefused(call, orderId) ? { fate: 'refused' } : {});
  await world.until(cancelFor(pipeline, orderId), 30_000);
  if (changesLeader) await pipeline.restart(await pipeline.untilLed());
  await keepSelling(pipeline, 'meanwhile');
  world.network.planCall = () => ({});
  return (await settleAndAudit(pipeline, 8_000)).violations;
}

const holdUps: Readonly<Record<string, () => (call: VirtualCall, orderId: string) => boolean>> = {
  'before its release': () => (call, orderId) => call.path === `/payments/${orderId}/refund`,
  'after its release': () => {
    let hasReleased = false;
    return (call, orderId) => {
      hasReleased ||= call.path.endsWith('/release');
      return hasReleased && isWriteOf(call, orderId);
    };
  },
};

describe.each(Object.entries(holdUps))('a cancellation that is held up %s', (_when, holdUp) => {
  it.each([
    ['the same leader', false],
    ['the next leader', true],
  ])('ends under %s, and returns its units once', async (_leader, changesLeader) => {
    expect(await cancelSlowly(await start(), holdUp(), changesLeader)).toEqual([]);
  });

  it('is stuck for good with the bug forgets-by-the-clock', async () => {
    const violations = await cancelSlowly(await start('forgets-by-the-clock'), holdUp(), true);
    expect(violations).toContainEqual(expect.stringContaining('is stuck in CANCELLING'));
  });
});

describe('the inventory', () => {
  it('forgets finished orders, also those of an earlier leader, and still takes their units back', async () => {
    const pipeline = await start();
    const first = await placeOne(pipeline, 'first');
    await pipeline.restart(await pipeline.untilLed());
    await keepSelling(pipeline, 'later');
    expect(await ordersWithApples(pipeline)).toHaveLength(1);
    await pipeline.world.until(cancelFor(pipeline, first), 30_000);
    expect((await settleAndAudit(pipeline, 8_000)).violations).toEqual([]);
  });

  it('refuses a reserve that arrives after its cancelled order was forgotten', async () => {
    const pipeline = await start();
    const { world } = pipeline;
    await keepSelling(pipeline, 'earlier');
    let reserves = 0;
    world.network.planCall = ({ path }) => (path.endsWith('/reserve') && ++reserves === 1 ? { requestMs: 10_000 } : {});
    const orderId = await placeOne(pipeline, 'cancelled');
    await world.until(cancelFor(pipeline, orderId), 30_000);
    await keepSelling(pipeline, 'later');
    expect(await ordersWithApples(pipeline)).not.toContain(orderId);
    await world.advance(10_000);
    expect((await settleAndAudit(pipeline, 1_000)).violations).toEqual([]);
  });

  it('keeps the responses of a rejection whose end only one replica has stored', async () => {
    const pipeline = await start();
    const { world } = pipeline;
    const leader = await pipeline.untilLed();
    const declined = { ...apples, amountCents: 100_001 };
    let hasReleased = false;
    // Only replica-1 stores the end, and replica-3 never hears of the order. The next leader scans these two.
    world.network.planCall = ({ to, path }) => {
      hasReleased ||= path.endsWith('/release');
      const isWrite = decodeURIComponent(path).startsWith('/replica/accept/order/');
      return isWrite && (to === 'replica-3' || (hasReleased && to === 'replica-2')) ? { fate: 'refused' } : {};
    };
    const orderId = await placeOne(pipeline, 'declined', declined);
    await world.advance(500);
    pipeline.crash(leader);
    world.network.planCall = ({ to }) => (to === 'replica-2' ? { fate: 'refused' } : {});
    await pipeline.start(leader);
    await keepSelling(pipeline, 'later');
    const releases = (): number => world.network.calls.filter(({ path }) => path.endsWith('/release')).length;
    const [releasesBefore, remembered] = [releases(), await ordersWithApples(pipeline)];
    world.network.planCall = ({ to }) => (to === 'replica-1' ? { fate: 'refused' } : {});
    expect((await settleAndAudit(pipeline, 8_000)).violations).toEqual([]);
    expect(remembered).not.toContain(orderId);
    expect(releases()).toBe(releasesBefore);
  });
});

it('a new leader takes up the oldest unfinished orders first', async () => {
  const pipeline = await start();
  const { world } = pipeline;
  const leader = await pipeline.untilLed();
  world.network.planCall = ({ path }) => (path.endsWith('/capture') ? { fate: 'refused' } : {});
  const placed: string[] = [];
  for (let n = 0; n < 20; n += 1)
    placed.push(String((await world.until(place(pipeline, leader, `k${n}`, apples, false))).body['orderId']));
  pipeline.crash(leader);
  const loaded = new Set<string>();
  world.network.planCall = ({ from, path }) => {
    const orderId = /^\/replica\/read\/order\/(.*)/.exec(decodeURIComponent(path))?.[1];
    if (orderId !== undefined && namesOf('order').includes(from)) loaded.add(orderId);
    return {};
  };
  await world.advance(3_000);
  expect([...loaded]).toEqual(placed);
});
