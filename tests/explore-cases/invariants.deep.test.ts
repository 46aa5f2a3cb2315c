/** The other sides of `invariants.test.ts`. */
import { rmSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { projectOf } from './support/project.ts';
import { expectFinding, expectVerdict } from './support/verdicts.ts';

const flags = { command: 'sh journey.sh', horizon: '1s', only: ['lost-request api>db INSERT invoices'] };

describe.runIf(hasOwnNetworksAnd('psql', 'curl'))("an invoice for another customer's order", () => {
  it('is found by an exploration too', async () =>
    expectFinding(await (await projectOf('wrong-invoice')).explore(flags), 'check'));

  it('is not seen without the invariant', async () => {
    const project = await projectOf('wrong-invoice');
    rmSync(project.file('invariants.sql'));
    expectVerdict(await project.explore(flags), 'valid');
  });

  it('is valid once it is fixed', async () => {
    const { code, stdout } = await (await projectOf('wrong-invoice')).test({ ...flags, options: { FIX: 'on' } });
    expect(stdout).toContain('1 invariant is checked');
    expect(code, stdout).toBe(0);
  });

  it('stops before the first fault if a query names an unknown table', async () => {
    const project = await projectOf('wrong-invoice');
    writeFileSync(project.file('own.sql'), '-- Typo\nselect * from invoice;');
    const { code, stderr } = await project.test({ ...flags, more: ['--invariants', 'own.sql'] });
    expect(stderr.replace(/\s+/g, ' ')).toMatch(/own\.sql:2: no such table: invoice.*billing\.invoices, orders/);
    expect(code, stderr).toBe(64);
  });
});
