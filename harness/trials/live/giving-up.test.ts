/** The trials in which every try fails, through the real scheduler on a simulated shop. */
import { describe, expect, it } from 'vitest';
import { questionsOf } from '../../../core/evidence/exploration.ts';
import { cases } from '../../../tests/test-support/cases.ts';
import { everyTryTrialsAt } from '../../plan/index.ts';
import { entriesOf } from '../verdict/index.ts';
import { type Blueprint, plainShop } from './test-support/blueprints.ts';
import { exploreSimulated, type Simulation, teamRulings } from './test-support/index.ts';
import { simulatedLoad } from './test-support/load.ts';
import type { SimulatedSystem } from './test-support/system.ts';

async function givingUp(
  given: Partial<Blueprint>,
  simulation: Simulation = {},
  onSystem?: (system: SimulatedSystem) => void,
  reaperMs = 300_000,
) {
  const load = simulatedLoad({ groupSize: 6, seed: 1 });
  const plan: typeof load.plan = ({ journeys, instance }) =>
    ['lost-request', 'lost-response']
      .flatMap((nemesis) =>
        journeys.flatMap(({ name, seams }) => everyTryTrialsAt(nemesis, name, seams, instance.nodesOf)),
      )
      .map((trial) => ({ ...trial, tier: 'reduced' }));
  /** By trial: how many of its tries have failed. */
  const hits: number[] = [];
  const system: Simulation['system'] = (simulated) => {
    onSystem?.(simulated);
    return {
      ...simulated,
      arm(...aimed) {
        const armed = simulated.arm(...aimed);
        const at = hits.push(0) - 1;
        return { ...armed, heal: () => armed.heal().finally(() => hits.splice(at, 1, armed.fault.hits)) };
      },
    };
  };
  const shop = { ...plainShop, handOver: 'timer', ...given } as const;
  const run = await exploreSimulated(shop, { load: { ...load, plan, reaperMs }, system, ...simulation });
  return { ...run, hits, questions: questionsOf(run).map(({ name }) => name) };
}

const atCharge = { only: ['/charges'] };
const question = 'api retries POST /charges';

it.each(cases(20))('finds the loss behind the last try, however many horizons that takes (seed %i)', async (seed) => {
  const [triesMax, retryMs] = [2 + (seed % 25), 200 + ((seed * 997) % 3500)];
  const { verdict, hits, questions, endings } = await givingUp(
    { triesMax, retryMs },
    { only: ['lost-requests api>pay'] },
  );
  expect([verdict, endings[0]?.kind, hits[0], questions]).toEqual(['invalid', 'lost', triesMax, []]);
});

it('takes a caller for endless after 27 tries, and needs only six in its next trial', async () => {
  const { verdict, hits } = await givingUp({ retryMs: 500 }, atCharge);
  expect([verdict, hits]).toEqual(['valid', [27, 6]]);
});

it.each([
  [5100, [], 27],
  [20_000, [question], 7],
])('with a short wait for reapers, a try every %i ms raises the questions %j', async (retryMs, asked, tries) => {
  const { questions, hits } = await givingUp({ retryMs, horizonMs: 25_000 }, atCharge, undefined, 130_000);
  expect([questions, hits[0]]).toEqual([asked, tries]);
});

it('does not take a tight loop for endless before a horizon has passed', async () => {
  const { verdict } = await givingUp({ retryMs: 20, triesMax: 100 }, { only: ['lost-requests api>pay'] });
  expect(verdict).toBe('invalid');
});

it('loses every try of the write of a message that keeps coming back, and does not call it stuck', async () => {
  const { verdict, hits } = await givingUp({ handOver: 'outbox', effect: 'invoice' }, { only: ['INSERT invoices'] });
  expect([verdict, hits]).toEqual(['valid', [27]]);
});

it.each([
  ['leaves it to its broker has a dead letter', false, 'valid'],
  ['acknowledges it has lost its work', true, 'invalid'],
])('a worker that fails at the last delivery and %s', async (_, acknowledges, expected) => {
  const serve = async () => ({ status: 200, effect: 'applied' }) as const;
  const message = { from: 'api-1', to: 'broker-1', protocol: 'nats', messages: ['order'], serve };
  const onSystem = (simulated: SimulatedSystem): void =>
    void simulated.plane.onTraffic(async ({ faults }) => {
      if (faults.length === 0) return;
      await simulated.send({ ...message, name: 'deliver', purpose: 'delivery', redelivery: { inMs: 0, left: 0 } });
      if (acknowledges) await simulated.send({ ...message, name: 'ack', purpose: 'ack' });
    });
  const shop = { effect: 'invoice', triesMax: 5, retryMs: 2000 } as const;
  const { verdict, summary } = await givingUp(shop, { only: ['lost-requests api>db INSERT invoices'] }, onSystem);
  expect(verdict, summary).toBe(expected);
});

describe.each([
  ['tries again only after the fault has ended', { retryMs: 10_000 }],
  ['tries too slowly to come to an end', { retryMs: 20_000, horizonMs: 25_000 }],
])('a caller that %s', (_, shop) => {
  it('is a question', async () => {
    const { verdict, questions } = await givingUp(shop, atCharge);
    expect([verdict, questions]).toEqual(['unknown', [question]]);
  });

  it('is settled by the accept file, and then not waited for', async () => {
    const rulings = { ...teamRulings, isIgnored: (name: string) => name === question };
    const { questions, hits } = await givingUp(shop, { ...atCharge, rulings });
    expect([questions, hits[0]]).toEqual([[], 1 + Number('horizonMs' in shop)]);
  });
});

it('asks nothing if a caller gives up, and only the customer sends that request again', async () => {
  const { verdict, questions } = await givingUp({ handOver: 'sweeper', hasRetry: true }, atCharge);
  expect([verdict, questions]).toEqual(['valid', []]);
});

it("asks nothing if only the harness's second try of the customer's request causes that request again", async () => {
  const race = { name: 'charge, then order', isRepaired: true } as const;
  const { verdict, questions, log } = await givingUp({ race }, { only: ['lost-requests api>pay'] });
  const hasTriedAgain = entriesOf(log, 'attempted').some(({ seen }) => seen.secondTry !== undefined);
  expect([hasTriedAgain, questions, verdict]).toEqual([true, [], 'valid']);
});

it('asks nothing if only an idle poll of the same name comes after its caller has given up', async () => {
  const serve = async () => ({ status: 200, effect: 'none' }) as const;
  const poll = { from: 'api-1', to: 'db-1', protocol: 'postgres', name: 'INSERT invoices', shape: 'poll', serve };
  const onSystem = ({ plane, send, clock, settler }: SimulatedSystem): void => {
    const { background } = settler.activity;
    const mayInclude = background.mayInclude.bind(background);
    background.mayInclude = (request) => request.shape === poll.shape || mayInclude(request);
    const stop = plane.onTraffic(async ({ faults, journeys = [] }) => {
      if (faults.length === 0) return;
      stop();
      for (let round = 0; round < 100; round += 1) await clock.sleep(250).then(() => send({ ...poll, journeys }));
    });
  };
  const shop = { effect: 'invoice', triesMax: 2, retryMs: 200 } as const;
  const { questions, hits } = await givingUp(shop, { only: ['lost-requests api>db INSERT invoices'] }, onSystem);
  expect([questions, hits[0]]).toEqual([[], 2]);
});
