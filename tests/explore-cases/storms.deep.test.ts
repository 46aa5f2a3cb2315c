/** `retry-storm` with nothing declared, on the retries that libraries make by default. */
import { describe, expect, it } from 'vitest';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { patient, projectOf } from './support/project.ts';

async function storm(mode: string, ...more: string[]) {
  const project = await projectOf('ordinary-retries');
  return project.test({ command: 'sh journey.sh', horizon: '3s', options: { MODE: mode }, more });
}

describe.runIf(hasOwnNetworksAnd('psql') && hasOwnNetworksAnd('redis-server'))('a retry storm', patient, () => {
  it('passes an SDK, a queue, a poller and two pools, all within the default time', async () => {
    const { code, stdout } = await storm('usual', '--nemesis', 'retry-storm');
    expect(code, stdout).toBe(0);
    expect(stdout).toMatch(/8\s+faults/);
  });

  it('fails the same SDK inside a loop of four', async () => {
    const { code, stdout } = await storm('loop', '--nemesis', 'retry-storm:to=pay:how=fail', '--time', '30');
    expect(code, stdout).toBe(1);
    expect(stdout).toMatch(/pay got [\d.]+ times/);
  });
});
