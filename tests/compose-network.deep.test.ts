import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { ConnectionRecord } from '../core/evidence/index.ts';
import { freePorts } from '../drivers/index.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { nodesLeft, readTrafficOf, startHarness, temporaryDirectory } from './test-support/whole-run.ts';

const target = path.join(import.meta.dirname, 'compose-network/target.ts');

it.runIf(hasOwnNetworksAnd())(
  'gives processes the names, ports and folders that compose gives containers',
  async () => {
    const [directory, other] = [temporaryDirectory(), temporaryDirectory()];
    const taken = createServer();
    onTestFinished(() => {
      taken.close();
      directory.remove();
      other.remove();
    });
    await once(taken.listen(0, '127.0.0.1'), 'listening');
    const [free] = await freePorts(1);
    const older = path.join(other.path, 'older');
    writeFileSync(older, 'was there');
    const harness = startHarness(
      directory.path,
      `test --target ${target} --workload unique-ids --nemesis none --time 120`,
      {
        FREE_PORT: String(free),
        TAKEN_PORT: String((taken.address() as AddressInfo).port),
        OLDER_FILE: older,
      },
    );
    try {
      await harness.seen(/warm-up/);
      expect(await (await fetch(`http://127.0.0.1:${free}/findings`)).json()).toEqual({
        hostname: 'front.example',
        // Keycloak serves plain HTTP only to private addresses.
        client: expect.stringMatching(/^172\.31\./),
        seenAsItself: 80,
        closed: 'ECONNREFUSED',
        closedAgain: [true, 'ECONNREFUSED'],
        unknown: 'ENOTFOUND',
        byDns: 1,
        older: 'was there',
      });
    } finally {
      harness.child.kill('SIGINT');
      await harness.finished;
    }
    const { stderr } = await harness.finished;
    expect(stderr).toContain("doesn't lead to back_end: another program has that port");
    expect(stderr).toContain("api can't find the host mail.example");
    const run = path.join(directory.path, 'runs/latest');
    const connections = readFileSync(path.join(run, 'connections.jsonl'), 'utf8').trim().split('\n');
    expect(connections.filter((line) => (JSON.parse(line) as ConnectionRecord).edge === 'api->back_end')).toHaveLength(
      81,
    );
    expect(readTrafficOf(run)).toContainEqual(
      expect.objectContaining({ from: 'client', to: 'api', path: '/findings' }),
    );
    expect([nodesLeft(directory.path), existsSync(path.join(run, 'machines')), existsSync(older)]).toEqual([
      [],
      false,
      true,
    ]);
  },
);
