/** The second fault of a trial, at a request that its first has caused once. */
import { expect, it } from 'vitest';
import { horizonMs, plainShop } from './test-support/blueprints.ts';
import { exploreSimulated, lostCharge, type Simulation, teamRulings } from './test-support/index.ts';
import { simulatedLoad } from './test-support/load.ts';

const refund = { from: 'api-1', to: 'pay.example', name: 'POST /undo', protocol: 'http1', mayWrite: true } as const;

async function pairWith(
  system: Simulation['system'] = (simulated) => simulated,
  { to = refund.to as string, compensations = [] as string[], rulings = teamRulings } = {},
) {
  const load = simulatedLoad({ groupSize: 1, seed: 1 });
  const plan: typeof load.plan = (...given) => load.plan(...given).filter(({ name }) => name === lostCharge);
  const planAfter: typeof load.planAfter = ({ trial }) => {
    const { name } = refund;
    const second = trial.planned.map((one) => ({ ...one, seam: { ...one.seam, to, name, request: name } }));
    const pair = { ...trial, name: `${lostCharge} + undo`, planned: [...trial.planned, ...second], compensations };
    return trial.name === lostCharge ? [pair] : [];
  };
  const run = await exploreSimulated(plainShop, { load: { ...load, plan, planAfter }, system, rulings });
  const { status, tries, isRequired } = run.trials.at(-1) ?? {};
  return { status, tries, isRequired, verdict: run.verdict, asked: run.questions?.map(({ name }) => name) };
}

/** Sends the request `afterMs` into each try, or else as soon as its fault has ended. `whose` gets that try's key. */
const sending =
  (afterMs: number | undefined, whose: (key: string) => string | undefined): Simulation['system'] =>
  (simulated) => {
    let key = '';
    simulated.plane.onTraffic(({ from, journeys: [own = key] = [] }) => {
      if (from === 'client') key = own;
    });
    const send = () => {
      const owner = whose(key);
      const serve = async () => ({ status: 200, effect: 'applied' }) as const;
      return simulated.send({ ...refund, ...(owner && { journeys: [owner] }), serve });
    };
    const arm: typeof simulated.arm = (failure, aim, ...rest) => {
      const armed = simulated.arm(failure, aim, ...rest);
      if (!aim.description.includes(refund.name)) return armed;
      const due = afterMs === undefined ? undefined : simulated.clock.sleep(afterMs);
      void due?.then(() => (armed.fault.isHealed ? undefined : send()));
      return { ...armed, heal: () => armed.heal().finally(() => armed.fault.hits > 0 || send()) };
    };
    return { ...simulated, arm };
  };

it('is a question if that request never comes again, until the accept file settles it', async () => {
  const name = 'compensation:api>pay.example POST /undo';
  const missed = { status: 'not reached', tries: 3, isRequired: false };
  expect(await pairWith()).toEqual({ ...missed, verdict: 'unknown', asked: [name] });
  const rulings = { ...teamRulings, isIgnored: (one: string) => one === name || teamRulings.isIgnored(one) };
  expect(await pairWith(undefined, { rulings })).toEqual({ ...missed, verdict: 'valid', asked: [] });
});

it.each([
  [[], 'valid'],
  [['+refunds cents=5'], 'unknown'],
])('at a write to a store that has left %j, and never comes again, is %s', async (compensations, verdict) =>
  expect(await pairWith(undefined, { to: 'db', compensations })).toMatchObject({ status: 'not reached', verdict }),
);

it('waits a horizon for it in the next try', async () =>
  expect(await pairWith(sending(0.9 * horizonMs, (key) => key))).toMatchObject({ status: 'made', tries: 2 }));

it.each([
  ['this customer', true, (key: string) => key],
  ['no customer', true, () => undefined],
  ['an earlier customer', false, () => 'earlier'],
])('that comes too late in each try, and names %s, must hit: %s', async (_whose, isRequired, whose) =>
  expect(await pairWith(sending(undefined, whose))).toMatchObject({ status: 'not reached', isRequired }),
);

it('must hit if the request is lacking in the first try, and then comes too late', async () => {
  let tries = 0;
  const pair = await pairWith(sending(undefined, (key) => (++tries === 1 ? 'earlier' : key)));
  expect(pair).toMatchObject({ status: 'not reached', isRequired: true });
});
