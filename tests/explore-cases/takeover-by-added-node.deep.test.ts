/** `pause-leader` on a service that has one node in its compose file. */
import { writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { patient, projectOf } from './support/project.ts';

/** Resolves with the exit code, and the output in one line. One lost response keeps the plan from being empty. */
async function tested(mode: string, fix: string, accepted?: string): Promise<readonly [number | null, string]> {
  const project = await projectOf('single-worker');
  if (accepted !== undefined) writeFileSync(project.file('explore.accepted.yaml'), accepted);
  const { code, stdout } = await project.test({
    ...{ command: 'sh journey.sh', horizon: '2s', options: { MODE: mode, FIX: fix }, failFast: true },
    only: ['pause-leader', 'lost-response api>db'],
    more: ['--nemesis', 'all', '--recover-within', '8s'],
  });
  return [code, stdout.replace(/\s+/g, ' ')];
}

describe.runIf(hasOwnNetworksAnd('psql', 'curl'))('a worker with one node', patient, () => {
  it('gets a second one if it takes leases, and pays twice', async () => {
    expect(await tested('leased', 'off')).toEqual([1, expect.stringContaining('DOUBLED')]);
  });

  it('has a proven takeover after its repair, although its rows name their node', async () => {
    expect(await tested('leased', 'on')).toEqual([0, expect.stringContaining('✓ Fencing')]);
  });

  it('gets none if the accept file says that it never runs twice', async () => {
    const accepted = 'ignore:\n  a second worker: it is stopped before its successor starts\n';
    expect(await tested('leased', 'off', accepted)).toEqual([0, expect.stringContaining('never runs twice')]);
  });

  it.each(['stepwise', 'exclusive'])('is a singleton if two nodes go wrong without a fault: %s', async (mode) => {
    expect(await tested(mode, 'off')).toEqual([0, expect.stringContaining('worker is a singleton')]);
  });

  it('stays valid if nothing hands its jobs over', async () => {
    expect(await tested('unreaped', 'off')).toEqual([0, expect.stringContaining('no lease')]);
  });

  it('is a question if it goes on leading, and no write of it is refused', async () => {
    expect(await tested('elected', 'off')).toEqual([2, expect.stringContaining('worker steps down')]);
  });

  it('is none if it steps down', async () => {
    expect(await tested('elected', 'on')).toEqual([0, expect.stringContaining('was applied')]);
  });
});
