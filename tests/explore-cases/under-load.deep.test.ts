/** The checker `effects`, on a service whose second request and whose payments have no id of their customer. */
import { describe, expect, it } from 'vitest';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { patient, projectOf } from './support/project.ts';

const atPayments = 'lost-response:name=INSERT payments';

describe.runIf(hasOwnNetworksAnd('psql'))('a command under load', patient, () => {
  it.each([
    ['finds a write that is repeated without a key', 'off', atPayments, 'sh journey.sh', 1, /payments is there/],
    [
      'passes it with a key, also if curl ignores errors',
      'on',
      'lost-response:to=db',
      'sh journey.sh',
      0,
      /exactly once/,
    ],
    // Without the key. With it, the payments of the others vanish, which a race in the system could cause as well.
    [
      'is not blamed on the system if it shares a jar',
      'off',
      'lost-request:name=INSERT payments',
      'sh journey.sh jar',
      0,
      /Customers come one at a time/,
    ],
    ['is not blamed on the system if it fails', 'on', atPayments, 'sh missing.sh', 2, /fails without faults/],
  ])('%s', async (_, fix, nemesis, command, expected, text) => {
    const project = await projectOf('cookie-jar');
    const { code, stdout } = await project.test({
      command,
      horizon: '2s',
      options: { FIX: fix },
      more: ['--nemesis', nemesis, '--time', '12'],
    });
    expect(stdout.replace(/\s+/g, ' ')).toMatch(text);
    expect(code, stdout).toBe(expected);
  });
});

describe.runIf(hasOwnNetworksAnd('psql'))('the plan of faults', patient, () => {
  it.each([
    ['has the seams that a stalled customer reaches late', 'stall', '5s'],
    ['waits for a customer who has become slower', 'slower', '8s'],
    ['does not wait for a node that ends slowly after the last fault', 'slow-end', '1s'],
  ])('%s', async (_, mode, horizon) => {
    const project = await projectOf('uneven');
    const { stdout, stderr } = await project.test({
      command: 'sh journey.sh',
      horizon,
      options: { MODE: mode },
      more: ['--nemesis', 'lost-request:to=db', '--rate', '1'],
    });
    expect(stdout).toMatch(/INSERT receipts #2 \(api → db\) +hit/);
    expect(stdout + stderr).not.toContain('no customer sent it');
  });
});

describe.runIf(hasOwnNetworksAnd('psql', 'curl'))('a service whose health check fails after a fault', patient, () => {
  it.each([
    ['is replaced, so that the plan goes on', 'off', 1, 'does not recover'],
    ['is valid if it recovers', 'on', 0, 'exactly once'],
  ])('%s', async (_, fix, expected, text) => {
    const project = await projectOf('never-reconnects');
    const { code, stdout } = await project.test({
      command: 'sh journey.sh',
      horizon: '2s',
      options: { FIX: fix },
      more: ['--nemesis', 'lost-response:to=db,lost-request:to=db', '--rate', '2', '--recover-within', '4'],
    });
    expect(stdout).toMatch(/\b(\d+) of \1 trials of the plan hit/);
    expect(stdout.replace(/\s+/g, ' ')).toContain(text);
    expect(code, stdout).toBe(expected);
  });
});
