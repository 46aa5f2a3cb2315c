import { afterAll, describe, it } from 'vitest';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { findPostgresql } from './test-support/postgresql.ts';
import { exampleTarget, expectVerdicts } from './test-support/real-systems.ts';
import { temporaryDirectory } from './test-support/whole-run.ts';

const directory = temporaryDirectory();
afterAll(() => directory.remove());

describe.runIf(hasOwnNetworksAnd() && findPostgresql() !== undefined)('a PostgreSQL server and its replica', () => {
  it.each([
    ['the primary answers reads', 'primary', 'valid'],
    ['the replica answers them', 'replica', 'invalid'],
  ])('whose link is delayed: where %s', async (_, readFrom, verdict) => {
    const load = `--target ${exampleTarget('postgresql-pair/target')} --workload registers --time 12 --rate 60`;
    const flags = `${load} --nemesis latency:from=replica:to=primary:responseMs=300 --target-option readFrom=${readFrom}`;
    await expectVerdicts(directory.path, flags, { verdict, linearizable: verdict, efficacy: 'valid' });
  });
});
