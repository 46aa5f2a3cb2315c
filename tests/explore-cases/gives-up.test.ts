/** Small runs in which every try of a call or of a job's write fails. */
import { expect, it } from 'vitest';
import { deep } from '../test-support/cases.ts';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { atRefund, givingUp, givingUpLate } from './support/gives-up.ts';

if (deep)
  it.runIf(hasOwnNetworksAnd('psql'))('a script that only buys finds a refund under a new key', async () => {
    const { code, stdout } = await givingUp('new-key', atRefund);
    expect(stdout).toMatch(/DOUBLED.*refunds/);
    expect(code, stdout).toBe(1);
  });

it.runIf(hasOwnNetworksAnd('psql', 'curl'))(
  'finds the charge that a job keeps when it gives up after minutes',
  async () => {
    const { code, stdout } = await givingUpLate('charges');
    expect(stdout).toMatch(/ORPHANED.*charges/);
    expect(code, stdout).toBe(1);
  },
);
