/** Real systems whose nodes have networks of their own. What their peers say passes through proxies, and packet rules cut it off. */
import path from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { findPostgresql } from './test-support/postgresql.ts';
import { type FinishedRun, readTrafficOf, runHarness, temporaryDirectory } from './test-support/whole-run.ts';

const examples = path.resolve(import.meta.dirname, '../examples');
const directory = temporaryDirectory();
afterAll(() => directory.remove());

const run = (target: string, rest: string): Promise<FinishedRun> =>
  runHarness(directory.path, `test --target ${examples}/${target}.ts --workload registers --time 12 --rate 60 --seed 3 --json ${rest}`);

const outcomeOf = (finished: FinishedRun) => {
  const { verdict, checkers } = finished.report();
  return { verdict, linearizable: checkers['linearizable']?.verdict, efficacy: checkers['efficacy']?.verdict };
};

describe.runIf(hasOwnNetworksAnd('etcd'))('three nodes of etcd', () => {
  it('are valid while one is cut off, and what they tell each other is on record', async () => {
    const finished = await run('etcd/target', '--nemesis partition:targets=one');
    expect(outcomeOf(finished), finished.stderr).toEqual({ verdict: 'valid', linearizable: 'valid', efficacy: 'valid' });
    const edges = new Set(readTrafficOf(finished.report().runDirectory).map(({ edge }) => edge));
    expect(edges).toContain('client->etcd-1');
    expect([...edges].some((edge) => /^etcd-\d->etcd-\d$/.test(edge))).toBe(true);
  });

  it('are valid without networks of their own too: each then has an address on the loopback interface', async () => {
    const finished = await run('etcd/target', '--nemesis partition:targets=one --network shared');
    expect(outcomeOf(finished), finished.stderr).toEqual({ verdict: 'valid', linearizable: 'valid', efficacy: 'valid' });
    const edges = new Set(readTrafficOf(finished.report().runDirectory).map(({ edge }) => edge));
    expect([...edges].some((edge) => /^etcd-\d->etcd-\d$/.test(edge))).toBe(true);
  });

  it('are valid while one is removed, and joins again with an empty disk', async () => {
    const finished = await run('etcd/target', '--nemesis membership');
    expect(outcomeOf(finished), finished.stderr).toEqual({ verdict: 'valid', linearizable: 'valid', efficacy: 'valid' });
  });
});

describe.runIf(hasOwnNetworksAnd() && findPostgresql() !== undefined)('a PostgreSQL server and its replica', () => {
  it.each([
    ['the primary answers reads', 'primary', 'valid'],
    ['the replica answers them', 'replica', 'invalid'],
  ])('whose link is delayed: where %s', async (_, readFrom, expected) => {
    const latency = '--nemesis latency:from=replica:to=primary:responseMs=300';
    const finished = await run('postgresql-pair/target', `${latency} --target-option readFrom=${readFrom}`);
    expect(outcomeOf(finished), finished.stderr).toEqual({ verdict: expected, linearizable: expected, efficacy: 'valid' });
  });
});
