import { afterAll, describe, it } from 'vitest';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { findPostgresql } from './test-support/postgresql.ts';
import { allValid, exampleTarget, expectVerdicts } from './test-support/real-systems.ts';
import { temporaryDirectory } from './test-support/whole-run.ts';

const directory = temporaryDirectory();
afterAll(() => directory.remove());

const skew = (target: string, options: string): string =>
  `--target ${exampleTarget(target)} --workload registers --time 16 --rate 40 --nemesis clock-skew:${options}`;

describe.runIf(hasOwnNetworksAnd('faketime', 'etcd') && findPostgresql() !== undefined)('a wrong clock', () => {
  it('is shown by a query of the target', () =>
    expectVerdicts(directory.path, skew('postgresql-pair/target', 'targets=primary:offsetMs=-20000'), allValid));

  it('is shown by the header `Date`', () =>
    expectVerdicts(directory.path, skew('postgresql-pair/target', 'targets=service:offsetMs=-20000'), allValid));

  it('proves nothing for a program in Go, which does not see it', () =>
    expectVerdicts(directory.path, skew('etcd/target', 'targets=one'), {
      verdict: 'unknown',
      linearizable: 'valid',
      efficacy: 'unknown',
    }));
});
