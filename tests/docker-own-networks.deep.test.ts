/**
 * Databases in containers: each has an address, a host name and its usual port, and what it sends passes through the
 * harness.
 */
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { databaseImage } from './test-support/database-image.ts';
import { docker, hasEngine, labelledThings } from './test-support/engine.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { untilTrue } from './test-support/pipeline-nodes.ts';
import { findPostgresql } from './test-support/postgresql.ts';
import { runHarness, startHarness, temporaryDirectory } from './test-support/whole-run.ts';

const examples = path.resolve(import.meta.dirname, '../examples');

describe.runIf(hasEngine() && hasOwnNetworksAnd('etcd') && findPostgresql() !== undefined)(
  'databases in containers',
  () => {
    const directory = temporaryDirectory();
    let command: string;
    beforeAll(async () => {
      command = `test --driver docker --docker-base ${await databaseImage()} --rate 60 --seed 3`;
    });
    afterAll(() => directory.remove());

    it('can be cut off from each other: an etcd node that answers reads from its own copy is then found out', async () => {
      // If the leader is cut off, writes hang. With the usual deadline, all clients would wait in one for the whole
      // partition.
      const load = '--workload unique-registers --op-deadline 1s --time 12';
      const line = `${command} --target ${examples}/etcd/serializable.ts --nemesis partition:targets=one ${load} --json`;
      const run = await runHarness(directory.path, line);
      const { verdict, checkers } = run.report();
      expect([verdict, checkers['linearizable']?.verdict, checkers['efficacy']?.verdict], run.stderr).toEqual([
        'invalid',
        'invalid',
        'valid',
      ]);
      expect(labelledThings()).toEqual([]);
    });

    it('can lose the response to a single command of PostgreSQL, and end with a harness that is killed', async () => {
      const flags = '--workload registers --nemesis lost-response:to=primary:kind=INSERT --time 60';
      const harness = startHarness(
        directory.path,
        `${command} --target ${examples}/postgresql-pair/target.ts ${flags}`,
      );
      await harness.seen(/lost-response-1: [1-9]\d* requests lost/);
      const names = docker('ps', '--filter', 'label=seamproof.node', '--format', '{{.Label "seamproof.node"}}')
        .split('\n')
        .sort();
      expect(names).toEqual(['primary-1', 'replica-1', 'service-1']);
      harness.child.kill('SIGKILL');
      await harness.finished;
      await untilTrue('nothing of the run is left', async () => labelledThings().length === 0);
    });
  },
);
