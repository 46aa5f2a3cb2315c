/** The trials in which every try of a call fails, on a saga with two tries for each. */
import { describe, expect, it } from 'vitest';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { atCharge, atRefund, givingUp, givingUpLate } from './support/gives-up.ts';
import { patient } from './support/project.ts';

describe.runIf(hasOwnNetworksAnd('psql'))('a caller that gives up', patient, () => {
  it('has only its compensation to review if the refund keeps its key', async () => {
    const { code, stdout } = await givingUp('usual', atRefund);
    expect(stdout).toMatch(/2 of 2 faults of the plan hit.*1 finding: 1 to review/);
    expect(code, stdout).toBe(2);
  });

  it('is not offered to accept a charge that stays behind a failed order', async () => {
    const { stdout } = await givingUp('takes-silence-for-decline', atCharge);
    expect(stdout).toMatch(/PAID FOR NOTHING/);
    expect(stdout).not.toContain('If this ending is right');
  });
});

describe.runIf(hasOwnNetworksAnd('psql', 'curl'))('a job whose tries are minutes apart', patient, () => {
  it('may end as a dead letter', async () => {
    const { code, stdout } = await givingUpLate('usual');
    expect(stdout).toMatch(/after 4 tries/i);
    expect(code, stdout).toBe(0);
  });

  it('may go on for ever, although its customer stops waiting meanwhile', async () => {
    const { code, stdout } = await givingUpLate('endless', 'polling.sh');
    expect(code, stdout).toBe(0);
  });
});
