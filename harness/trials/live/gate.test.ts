/** A run of `harness test` with a known file, through the real scheduler on a simulated shop. */
import { describe, expect, it } from 'vitest';
import { KnownEndings, withoutKnown } from '../../rulings/known.ts';
import { entriesOf, type Log } from '../verdict/index.ts';
import { checksOf } from '../verdict/log.ts';
import { isCutShort } from '../verdict/next.ts';
import type { Tamper } from './test-support/backends.ts';
import { type Blueprint, plainShop } from './test-support/blueprints.ts';
import { type Explored, exploredIn, exploreSimulated, type Simulation } from './test-support/index.ts';
import { simulatedLoad } from './test-support/load.ts';

function test(shop: Blueprint, trials: readonly string[], more: Simulation = {}): Promise<Explored> {
  const load = simulatedLoad({ groupSize: 1, seed: 1, stormAt: 'pay.example' });
  const plan: typeof load.plan = (...given) => {
    const all = load.plan(...given);
    return trials.flatMap((name, rank) => all.flatMap((one) => (one.name === name ? { ...one, rank } : [])));
  };
  return exploreSimulated(shop, { ...more, load: { ...load, plan } });
}

const knownFrom = (run: Explored) =>
  new KnownEndings('known.yaml', new KnownEndings('', [], []).lackFor(run).entries, []);

const gateOf = (known: KnownEndings): Simulation => ({ isKnown: known.hasUnderLoad, isKnownAt: known.hasAnyAt });

const newIn = (run: Explored, known: KnownEndings) =>
  withoutKnown(known.mark(run)).endings.flatMap(({ trial, newTrials = [trial] }) => newTrials);

describe('a known loss at a further trial', () => {
  const [first, further] = ['order: lost-request api>db INSERT orders', 'order: lost-request api>db COMMIT'];

  /** The invoice of each customer is dropped whom the first fault has hit, and of so many whom the further one has. */
  async function gate(times: number, more: Simulation = {}, harm: Tamper = () => true) {
    let [isHit, left] = [false, times];
    const shop: Blueprint = {
      ...plainShop,
      effect: 'invoice',
      tamper: ([name, write], rows) => (name === 'INSERT invoices' && isHit ? harm([name, write], rows) : write(rows)),
    };
    const system: Simulation['system'] = (simulated) => {
      simulated.plane.onTraffic((record) => {
        if (record.from === 'client' && record.status === 201) isHit = false;
        if (record.outcome === 'dropped') isHit = record.name === 'INSERT orders' || left-- > 0;
      });
      return simulated;
    };
    const known = knownFrom(await test(shop, [first], { system }));
    const run = await test(shop, [first, further], { system, ...gateOf(known), ...more });
    return { run, known, news: newIn(run, known) };
  }

  it('stays known if that trial does not cause it again', async () => {
    const { run, news } = await gate(1, { failFast: true });
    const { endings, byChance } = run.trials.find(({ name }) => name === further) ?? {};
    expect(endings).toHaveLength(1);
    expect([run.verdict, news, byChance, isCutShort(run.log)]).toEqual(['invalid', [], endings, false]);
    expect(run.notices).toContainEqual(expect.stringContaining(`${further} had the known finding ${endings} once`));
  });

  it.each([
    [1, []],
    [Number.POSITIVE_INFINITY, [further]],
  ])('is repeated also if it is only to review, and comes %d times', async (times, expected) => {
    const withNote: Tamper = ([, write], rows) => {
      const isWritten = write(rows);
      const [key = '', row] = [...rows].at(-1) ?? [];
      rows.set(key, { ...row, colour: 'odd' });
      return isWritten;
    };
    const { run, news } = await gate(times, {}, withNote);
    expect([run.endings.map(({ kind }) => kind), news]).toEqual([['review'], expected]);
  });

  it('is by chance in the whole only if it is in each lane that has it', async () => {
    const [once, always] = [await gate(1), await gate(Number.POSITIVE_INFINITY)];
    const newsOf = async (...lanes: readonly Explored[]) => {
      const joined: Log[number] = { is: 'joined', atMs: 0, choice: { only: [], skip: [] }, gaps: [] };
      return newIn(await exploredIn([...lanes.flatMap(({ log }) => log), joined]), once.known);
    };
    expect(await newsOf(once.run, always.run)).toEqual([further]);
    expect(await newsOf((await gate(0)).run, once.run)).toEqual([]);
  });

  it('is new if its repetition has missed the fault, and so shows nothing', async () => {
    const { run, known } = await gate(1);
    const log = run.log.map((one) =>
      one.is === 'checked' && 'isOfTrial' in one.check ? { ...one, again: undefined } : one,
    );
    expect(newIn(await exploredIn(log as Log), known)).toEqual([further]);
  });

  it('is new if it does, although another lane has confirmed the loss', async () => {
    const { run, news } = await gate(Number.POSITIVE_INFINITY, { claim: (what) => !what.startsWith('confirm') });
    expect([run.verdict, news]).toEqual(['invalid', [further]]);
    expect(checksOf(run.log, 'confirmation').filter(({ isElsewhere }) => !isElsewhere)).toHaveLength(1);
  });
});

describe('a known loss in a storm', () => {
  const shop = { ...plainShop, handOver: 'timer', givesUp: true } as const;
  const storm = ['order: retry-storm'];
  const repeatsIn = ({ log }: Explored) =>
    entriesOf(log, 'crowded').filter(({ purpose }) => purpose === 'repetition' || purpose === 'twin').length;

  it('is not repeated, except by a recheck', async () => {
    const known = knownFrom(await test(shop, storm));
    const run = await test(shop, storm, gateOf(known));
    expect([run.verdict, newIn(run, known), repeatsIn(run)]).toEqual(['invalid', [], 0]);
    expect(run.notices.join()).not.toContain('its repeat');
    expect(repeatsIn(await test(shop, storm, { isKnown: known.hasUnderLoad }))).toBe(2);
  });

  it('hides no other kind of harm in the same rows', async () => {
    const { entries } = new KnownEndings('', [], []).lackFor(await test(shop, storm));
    const known = new KnownEndings(
      'known.yaml',
      entries.map((one) => ({ ...one, kind: 'doubled' })),
      [],
    );
    const run = await test(shop, storm, gateOf(known));
    expect([run.verdict, newIn(run, known), repeatsIn(run)]).toEqual(['invalid', storm, 2]);
  });

  it('hides no other harm there', async () => {
    const charge = 'order: lost-response api>pay.example POST /charges';
    const known = knownFrom(await test({ ...plainShop, mistake: 'fresh key' }, [charge]));
    const run = await test(shop, storm, { ...gateOf(known), isKnownAt: () => true });
    expect([run.verdict, newIn(run, known), repeatsIn(run)]).toEqual(['invalid', storm, 2]);
  });
});
