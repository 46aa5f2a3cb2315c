import { expect, it } from 'vitest';
import { corrected } from '../../../../../nemesis/faults/random-pair.ts';
import type { PlannedFault } from '../../../../../nemesis/index.ts';
import { allHold, createWorld } from '../../../../../nemesis/test-support/index.ts';
import { Background } from '../../../../workloads/journeys/quiet/background.ts';
import { failPick } from './fail.ts';
import { watchWork, withPicks } from './work.ts';

const link = { from: 'order-1', to: 'payment-1' };
const roleOf = (node: string): string => node.replace(/-\d$/, '');
const pair = (number: number): PlannedFault => ({ id: 'x', nemesis: 'random-pair', atMs: 0, options: {}, number });

async function pickAmong(names: readonly string[], faults: readonly PlannedFault[]): Promise<readonly PlannedFault[]> {
  const world = createWorld();
  const background = new Background(roleOf, ['RENEW']);
  background.stopLearning([]);
  const end = watchWork(world.context.plane, background, roleOf);
  for (const name of names) await world.run(world.call({ ...link, name, ...{ protocol: 'http1' } }));
  return withPicks(
    faults,
    end(),
    () => 1,
    ({ nemesis }) => nemesis === 'pause-leader',
    ({ request }, { nemesis }) => nemesis !== 'retry-storm' || request === 'B',
  );
}

it('picks from the sorted work, and repeats no request until all had their turn', async () => {
  const picked = await pickAmong(['C', 'RENEW', 'A', 'B', 'A'], [1, 1, 1, 2, 0].map(pair));
  expect(picked.map(({ pick }) => pick?.request)).toEqual(['B', 'C', 'A', 'C', 'A']);
  expect(await pickAmong(['D'], picked)).toEqual(picked);
  expect(await pickAmong(['RENEW'], [pair(1)])).toEqual([pair(1)]);
});

it("picks only a request that goes with the pair's other fault, even if it has had its turn", async () => {
  const picked = await pickAmong(
    ['A', 'B'],
    [pair(0), pair(0), { id: 'x', nemesis: 'retry-storm', atMs: 0, options: {} }],
  );
  expect(picked.map(({ pick }) => pick?.request)).toEqual(['B', 'B', undefined]);
});

it('picks no lasting failure beside a fault that needs requests itself', async () => {
  const failuresBeside = async (nemesis: string) => {
    const faults = [...Array(10).keys()].map(pair).concat({ id: 'x', nemesis, atMs: 0, options: {} });
    return (await pickAmong(['A'], faults)).map(({ pick }) => pick?.failure);
  };
  expect(await failuresBeside('kill')).toContain('link-down');
  expect(await failuresBeside('pause-leader')).not.toContain('link-down');
});

it('fails a picked poll only when it has found work, once a second for each callee, and then heals', async () => {
  const world = createWorld();
  world.every(110, () => {
    void world.call({ ...link, name: 'TAKE', key: 'empty', effect: 'none' });
    void world.call({ ...link, name: 'OTHER', key: 'other' });
    void world.call({ ...link, name: 'TAKE', key: 'work' });
  });
  const pick = { failure: 'lost-response', from: 'order', to: 'payment', request: 'TAKE', poll: 'applied' };
  const record = await world.run(failPick({ ...pair(0), pick }, world.context, world.signal));
  const lost = world.records.filter(({ outcome }) => outcome !== 'completed');
  expect(lost.map(({ key }) => key)).toEqual(Array(10).fill('work'));
  expect([allHold(record), world.rules.size]).toEqual([true, 0]);
});

it.each([
  ['api', 'kill', 'api'],
  ['db', 'pause', 'db'],
  ['migration', 'pause', 'api'],
  ['', 'kill', ''],
])('turns a planned kill of the role "%s" into a %s of "%s"', (planned, nemesis, role) => {
  const kill = { id: 'random-pair-1-kill', nemesis: 'kill', atMs: 0, options: { targets: 'one', role: planned } };
  const found = { running: ['api', 'db'], stores: ['db'], fallback: 'api' };
  expect(corrected(kill, found)).toMatchObject({ nemesis, options: { role } });
});
