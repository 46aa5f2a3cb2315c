import { expect, it } from 'vitest';
import { Unserved } from './unserved.ts';

const halfDone = { id: 'half', kind: 'half done' };
const double = (id: string) => ({ id, kind: 'doubled' });
const lookWith = (findings: readonly object[]) => ({
  customers: findings.map((finding, at) => ({ customer: { key: String(at) }, finding })),
});

/** The ids that two looks after the storm report. */
async function reported(first: readonly object[], later: readonly object[]): Promise<readonly string[]> {
  const ids: string[] = [];
  const unserved = new Unserved();
  const onDoubled = async ({ customers }: { customers: { finding: { id: string } }[] }) =>
    void ids.push(...customers.map(({ finding }) => finding.id));
  unserved.addCrowd(0, 'storm', lookWith(first) as never, { judgeNow: () => lookWith(later), onDoubled } as never);
  const context = { instance: { isWhole: true }, changeLog: { take: async () => [], asLate: () => [] } };
  const lane = { instances: { isOpen: true, open: async () => context }, recorder: { log: [] } } as never;
  await unserved.afterWatch(lane);
  await unserved.afterWatch(lane);
  return ids;
}

it('reports a late double once, also if the storm has had another', async () => {
  expect(await reported([double('old'), halfDone], [double('old'), double('new')])).toEqual(['new']);
});

it('reports a late double that has an excuse', async () => {
  const excused = { id: 'excused', kind: 'review', excuses: [{ kind: 'doubled' }] };
  expect(await reported([halfDone], [excused])).toEqual(['excused']);
});

it('reports no customer who only still waits', async () => {
  expect(await reported([halfDone], [halfDone])).toEqual([]);
});
