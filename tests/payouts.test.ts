/** The smallest real runs in which faults find the bugs of a system that declares nothing. */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { deep } from './test-support/cases.ts';
import { copyOfPayouts } from './test-support/examples.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { repairPayouts } from './test-support/repair-payouts.ts';
import { type JsonReport, runHarness } from './test-support/whole-run.ts';

async function reportOf(flags: string, directory = copyOfPayouts(), code = 1): Promise<JsonReport> {
  const run = await runHarness(directory, `test ${flags} --seed 1 --json -- sh order.sh`);
  expect(run.code).toBe(code);
  return run.report();
}

const checkersOf = async (flags: string, directory?: string): Promise<JsonReport['checkers']> =>
  (await reportOf(flags, directory)).checkers;

describe.runIf(hasOwnNetworksAnd('psql', 'curl'))('a pipeline without a target', () => {
  it('pays twice when its paused worker wakes, although its lease lasts an hour', async () => {
    const directory = copyOfPayouts();
    const worker = path.join(directory, 'worker.mjs');
    writeFileSync(worker, readFileSync(worker, 'utf8').replace("'2 seconds'", "'1 hour'"));
    const { effects, efficacy } = await checkersOf(
      '--nemesis pause-leader --skip COMMIT --skip BEGIN --skip first --rate 3 --time 5 --horizon 2s',
      directory,
    );
    expect(effects).toMatchObject({ verdict: 'invalid', summary: expect.stringMatching(/payouts .*twice/) });
    expect(efficacy?.summary).toMatch(/Takeover proven: .* aged \(orders.leased_until\).* was applied/);
  });

  if (deep)
    it('pays once after its repair, also if the paused worker writes before its successor', async () => {
      const directory = copyOfPayouts();
      repairPayouts(directory);
      const flags = '--nemesis pause-leader --only first --rate 3 --time 5 --horizon 3s';
      const { effects, efficacy } = (await reportOf(flags, directory, 0)).checkers;
      expect([effects?.verdict, efficacy?.verdict]).toEqual(['valid', 'valid']);
      expect(efficacy?.summary).toMatch(/UPDATE orders, which came just before its successor's, was applied/);
    });

  if (deep)
    it('pays twice only with the stale write first, if its check also lets the latest claim pass', async () => {
      const directory = copyOfPayouts();
      const worker = path.join(directory, 'worker.mjs');
      const mistaken = readFileSync(worker, 'utf8')
        .replace('id, cart, cents', 'id, cents, leased_until::text as lease')
        .replace('where id = $1', () => 'where id = $1 and (not paid or leased_until = $2)')
        .replace('markPaid, [order.id]', 'markPaid, [order.id, order.lease]');
      writeFileSync(worker, mistaken);
      const flags = '--nemesis pause-leader --skip COMMIT --skip BEGIN --rate 3 --time 5 --horizon 3s';
      const { runDirectory } = await reportOf(flags, directory);
      const findings = readFileSync(path.resolve(directory, runDirectory, 'findings.md'), 'utf8');
      expect(findings).toMatch(/woken just before its successor .* is there twice/);
      expect(findings).toContain('Confirmed, under 1 fault');
    });

  if (deep)
    it('stores an order twice when the plan loses the response to that write', async () => {
      const report = await reportOf('--nemesis all --only closed*INSERT --rate 3 --time 5 --horizon 1s');
      const { effects, efficacy } = report.checkers;
      expect(effects).toMatchObject({ verdict: 'invalid', summary: expect.stringMatching(/twice/) });
      expect(efficacy?.verdict).toBe('valid');
      // The faults that confirm the harm are no part of the plan.
      expect(report).toMatchObject({ coverage: { hit: 1, planned: 1 } });
    });

  it('multiplies the retries of two layers', async () => {
    const { storms } = await checkersOf(
      '--nemesis retry-storm:to=rates:how=fail:duration=5s --rate 3 --time 21 --horizon 1s',
    );
    expect(storms).toMatchObject({
      verdict: 'invalid',
      summary: expect.stringMatching(/rates got .* api tries \d times, and pricing \d times for each/),
    });
  });
});
