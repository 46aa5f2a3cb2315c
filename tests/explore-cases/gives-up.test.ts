/** One small run in which every try of a call fails, and the refund that follows gets a fault of its own. */
import { expect, it } from 'vitest';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { atRefund, givingUp } from './support/gives-up.ts';

it.runIf(hasOwnNetworksAnd('psql'))('a script that only buys finds a refund under a new key', async () => {
  const { code, stdout } = await givingUp('new-key', atRefund);
  expect(stdout).toMatch(/DOUBLED.*refunds/);
  expect(code, stdout).toBe(1);
});
