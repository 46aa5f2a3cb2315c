/**
 * Each scenario injects one fault at exactly the moment when a bug shows, on virtual time. The reference pipeline must
 * pass the scenario, and the pipeline with the bug must fail it. A whole run needs many faults, and some luck, to show
 * the same.
 */
import { describe, expect, it } from 'vitest';
import { defined } from '../runtime/defined.ts';
import type { CallPlan, VirtualCall } from '../runtime/virtual.ts';
import { settleAndAudit } from '../test-support/audit.ts';
import { basket, cancelFor, place } from '../test-support/customer.ts';
import { namesOf, type Pipeline, startPipeline } from '../test-support/pipeline.ts';

/** Returns the violations found in the end, one sentence each. */
type Scenario = (pipeline: Pipeline) => Promise<readonly string[]>;

const isAccept = ({ path }: VirtualCall, key: string): boolean =>
  path.startsWith('/replica/accept/') && decodeURIComponent(path).includes(key);
const fromRole = ({ from }: VirtualCall, role: string): boolean => from.startsWith(role);

/**
 * Places an order while faults are injected, and returns the violations after the pipeline has settled. `planFault`
 * returns the fault for a request, or `undefined` for no fault. At most `requestsMax` requests get a fault. `then` runs
 * after the first of them.
 */
async function placeWithFault(
  pipeline: Pipeline,
  planFault: (call: VirtualCall) => CallPlan | undefined,
  then: (affected: VirtualCall, orderId: string) => Promise<unknown> = async () => undefined,
  requestsMax = 1,
): Promise<readonly string[]> {
  const { world } = pipeline;
  const leader = await pipeline.untilLed();
  const affected: VirtualCall[] = [];
  world.network.planCall = (call) => {
    const plan = affected.length < requestsMax ? planFault(call) : undefined;
    if (plan !== undefined) affected.push(call);
    return plan ?? {};
  };
  const placing = place(pipeline, leader, 'k1', basket, false);
  const placed = await world.until(placing);
  for (let waitedMs = 0; affected.length === 0 && waitedMs < 5_000; waitedMs += 1) await world.advance(1);
  const [first] = affected;
  if (first === undefined) throw new Error('no request matched the planned fault');
  await then(first, String(placed.body['orderId']));
  return (await settleAndAudit(pipeline, 8_000)).violations;
}

const scenarios: Readonly<Record<string, { readonly scenario: Scenario; readonly bugs: readonly string[] }>> = {
  'the response to a capture is lost': {
    scenario: (pipeline) =>
      placeWithFault(pipeline, ({ path }) => (path.endsWith('/capture') ? { fate: 'response-dropped' } : undefined)),
    bugs: ['dedupe-in-memory', 'dedupe-short-ttl', 'fresh-key-per-retry', 'fingerprint-of-the-moment'],
  },
  'the responses to all attempts of a capture are lost': {
    scenario: (pipeline) =>
      placeWithFault(
        pipeline,
        ({ path }) => (path.endsWith('/capture') ? { fate: 'response-dropped' } : undefined),
        undefined,
        3,
      ),
    bugs: ['timeout-is-failure'],
  },
  'the first attempts of a refund are lost on their way': {
    scenario: async (pipeline) => {
      const { world } = pipeline;
      const placed = await world.until(place(pipeline, await pipeline.untilLed(), 'k1', basket));
      let lost = 0;
      world.network.planCall = ({ path }) =>
        path.endsWith('/refund') && ++lost <= 3 ? { fate: 'request-broken' } : {};
      await world.until(cancelFor(pipeline, String(placed.body['orderId'])), 30_000);
      expect(lost).toBeGreaterThanOrEqual(3);
      return (await settleAndAudit(pipeline, 8_000)).violations;
    },
    bugs: ['compensation-once'],
  },
  'all attempts of a capture are lost on their way': {
    scenario: (pipeline) =>
      placeWithFault(
        pipeline,
        ({ path }) => (path.endsWith('/capture') ? { fate: 'request-broken' } : undefined),
        undefined,
        3,
      ),
    bugs: ['unknown-is-success'],
  },
  'payment cannot reach the replicas for a moment': {
    scenario: (pipeline) =>
      placeWithFault(pipeline, (call) => (fromRole(call, 'payment') ? { fate: 'refused' } : undefined), undefined, 150),
    bugs: ['caches-transient-failure'],
  },
  'the customer cancels during the capture': {
    scenario: (pipeline) =>
      placeWithFault(
        pipeline,
        ({ path }) => (path.endsWith('/capture') ? { responseMs: 700 } : undefined),
        (_call, orderId) => pipeline.world.until(cancelFor(pipeline, orderId), 30_000),
      ),
    bugs: ['cancel-skips-refund'],
  },
  'the leader crashes during the capture': {
    scenario: (pipeline) =>
      placeWithFault(
        pipeline,
        ({ path }) => (path.endsWith('/capture') ? { responseMs: 700 } : undefined),
        async ({ from }) => {
          await pipeline.world.advance(200);
          await pipeline.restart(from);
        },
      ),
    bugs: ['successor-forgets-unfinished', 'key-per-leader'],
  },
  'the leader crashes while it appends to the event log': {
    scenario: (pipeline) =>
      placeWithFault(
        pipeline,
        (call) => (isAccept(call, 'log/orders') ? { fate: 'request-dropped' } : undefined),
        ({ from }) => pipeline.restart(from),
        3,
      ),
    bugs: ['publish-after-commit'],
  },
  'the customer cancels while the leader appends to the event log': {
    scenario: (pipeline) =>
      placeWithFault(
        pipeline,
        (call) => (isAccept(call, 'log/orders') ? { responseMs: 300 } : undefined),
        (_call, orderId) => pipeline.world.until(cancelFor(pipeline, orderId), 30_000),
        3,
      ),
    bugs: ['publish-before-commit'],
  },
  'the consumer crashes while it processes a sale': {
    scenario: (pipeline) =>
      placeWithFault(
        pipeline,
        (call) => (fromRole(call, 'inventory') && isAccept(call, 'offset/') ? { responseMs: 50 } : undefined),
        async ({ from }) => {
          await pipeline.world.advance(25);
          await pipeline.restart(from);
        },
        3,
      ),
    bugs: ['ack-before-processing'],
  },
  'the consumer crashes before it commits its offset': {
    scenario: (pipeline) =>
      placeWithFault(
        pipeline,
        (call) => (fromRole(call, 'inventory') && isAccept(call, 'offset/') ? { fate: 'request-dropped' } : undefined),
        async ({ from }) => {
          await pipeline.restart(from);
          await pipeline.world.advance(3_000);
        },
        3,
      ),
    bugs: ['consumer-not-idempotent'],
  },
  'a reserve request arrives after the cancellation of its order': {
    scenario: (pipeline) =>
      placeWithFault(
        pipeline,
        ({ path }) => (path.endsWith('/reserve') ? { requestMs: 4_000 } : undefined),
        async (_call, orderId) => {
          await pipeline.world.advance(100);
          await pipeline.world.until(cancelFor(pipeline, orderId), 30_000);
          await pipeline.world.advance(10_000);
        },
        20,
      ),
    bugs: ['no-tombstone'],
  },
};

describe.each(Object.entries(scenarios))('when %s', (_scenario, { scenario, bugs }) => {
  it('the reference pipeline has no violation', async () => {
    expect(await scenario(await startPipeline({ seed: 5 }))).toEqual([]);
  });

  it.each(bugs)('the pipeline with the bug %s has one', async (bug) => {
    expect(await scenario(await startPipeline({ seed: 5, bug }))).not.toEqual([]);
  });
});

describe('the response to a caller', () => {
  const capture = {
    headers: { 'x-fencing-scope': 'orders', 'x-fencing-token': '9' },
    key: 'c',
    cause: '0190f2a4c000.0000.test',
  };

  /** Sends two captures with the same key to two payment nodes. */
  async function captureTwice(
    secondAmountCents: number,
    bug?: string,
  ): Promise<readonly (readonly [status: number, body: unknown])[]> {
    const pipeline = await startPipeline({ seed: 6, ...defined({ bug }) });
    const { headers, key, cause } = capture;
    const responses: (readonly [number, unknown])[] = [];
    for (const [node, amountCents] of [
      ['payment-1', 5],
      ['payment-2', secondAmountCents],
    ] as const) {
      const { status, body } = await pipeline.world.until(
        pipeline.call(node, 'POST', '/payments/o1/capture', { headers, key, body: { amountCents, cause } }),
      );
      responses.push([status, body]);
    }
    return responses;
  }

  it('is the same for a repeated request, except with the bug answers-anew', async () => {
    const [first, repeated] = await captureTwice(5);
    expect(repeated).toEqual(first);
    const [firstWithBug, repeatedWithBug] = await captureTwice(5, 'answers-anew');
    expect(repeatedWithBug).not.toEqual(firstWithBug);
  });

  it('refuses a different body with a used key, except with the bug key-without-fingerprint', async () => {
    expect((await captureTwice(6)).map(([status]) => status)).toEqual([200, 422]);
    expect((await captureTwice(6, 'key-without-fingerprint')).map(([status]) => status)).toEqual([200, 200]);
  });

  it('rejects an order of more than 2³² cents, except with the bug amount-in-32-bits', async () => {
    const statusOf = async (bug?: string): Promise<unknown> => {
      const pipeline = await startPipeline({ seed: 7, ...defined({ bug }) });
      const huge = { ...basket, amountCents: 2 ** 32 + 5 };
      return (await pipeline.world.until(place(pipeline, await pipeline.untilLed(), 'k1', huge))).body['status'];
    };
    expect([await statusOf(), await statusOf('amount-in-32-bits')]).toEqual(['REJECTED', 'CONFIRMED']);
  });

  it('shows the current stock, except with the bug stock-from-cache', async () => {
    const taken = async (bug?: string): Promise<number> => {
      const pipeline = await startPipeline({ seed: 7, ...defined({ bug }) });
      const leader = await pipeline.untilLed();
      const available = async () =>
        Number((await pipeline.world.until(pipeline.call(leader, 'GET', '/stock/apple'))).body['available']);
      const before = await available();
      await pipeline.world.until(place(pipeline, leader, 'k1'));
      return before - (await available());
    };
    expect([await taken(), await taken('stock-from-cache')]).toEqual([2, 0]);
  });

  it('shows the current status of an order, except with the bug reads-from-cache', async () => {
    const readTwice = async (bug?: string): Promise<unknown> => {
      const pipeline = await startPipeline({ seed: 7, ...defined({ bug }) });
      const { world } = pipeline;
      const placed = await world.until(place(pipeline, await pipeline.untilLed(), 'k1', basket, false));
      const read = () =>
        world.until(pipeline.call(namesOf('order')[0] ?? '', 'GET', `/orders/${String(placed.body['orderId'])}`));
      const before = (await read()).body['status'];
      await world.advance(2_000);
      return [before, (await read()).body['status']];
    };
    expect(await readTwice()).toEqual(['PENDING', 'CONFIRMED']);
    expect(await readTwice('reads-from-cache')).toEqual(['PENDING', 'PENDING']);
  });
});
