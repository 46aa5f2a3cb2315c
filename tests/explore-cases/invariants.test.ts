/** A bug that the comparison can't see, and that a query across two databases finds. */
import { expect, it } from 'vitest';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { projectOf } from './support/project.ts';

const flags = { command: 'sh journey.sh', horizon: '1s', only: ['lost-request api>db INSERT invoices'] };
const run = it.runIf(hasOwnNetworksAnd('psql', 'curl'));

run("finds an invoice for another customer's order, and shows its row", async () => {
  const { code, stdout } = await (await projectOf('wrong-invoice')).test({ ...flags, failFast: true });
  const text = stdout.replace(/\s+/g, ' ');
  expect(text).toMatch(/CHECK FAILED: the invariant "An invoice is for an order of the same customer" is broken/);
  expect(text).toMatch(/customer=\$id owner=\w+/);
  expect(code, stdout).toBe(1);
});
