/** The trials in which every try of a call fails, on a saga with two tries for each. */
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { copyOfPayouts } from '../test-support/examples.ts';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { runHarness } from '../test-support/whole-run.ts';
import { atCharge, atRefund, givingUp, givingUpLate } from './support/gives-up.ts';
import { patient } from './support/project.ts';

describe.runIf(hasOwnNetworksAnd('psql'))('a caller that gives up', patient, () => {
  it('passes with its compensation if the refund keeps its key', async () => {
    const { code, stdout } = await givingUp('usual', atRefund);
    expect(stdout).toMatch(/2 of 2 trials of the plan hit.*1 finding: 1 compensated/);
    expect(code, stdout).toBe(0);
  });

  it.each([
    [
      'in its database',
      'in-database',
      'order: lost-requests api>stock.example POST /holds + lost-response api>db INSERT refunds',
    ],
    [
      'that only a storm causes',
      'new-key-after-503',
      'order: retry-storm fail stock.example + error api>stock.example POST /holds + lost-response api>pay.example POST /refunds',
    ],
  ])('gets a fault at a refund %s', async (_, mode, trial) => {
    const { code, stdout } = await givingUp(mode, trial);
    expect(stdout).toMatch(/DOUBLED.*refunds/);
    expect(code, stdout).toBe(1);
  });

  it('gets a fault at a refund that only a pause causes', async () => {
    const directory = copyOfPayouts();
    const worker = path.join(directory, 'worker.mjs');
    const refunding = readFileSync(worker, 'utf8')
      .replace('where id = $1', () => 'where id = $1 and not paid')
      .replace('order.cents]);', () => 'order.cents]);\nelse await refund(order).catch(() => refund(order));');
    const refund = "const refund = ({ id, cents }) => db.query('insert into refunds values ($1, $2)', [id, cents]);";
    writeFileSync(worker, `${refund}\n${refunding}`);
    appendFileSync(path.join(directory, 'schema.sql'), 'create table refunds (order_id text, amount_cents int);');
    const { stdout } = await runHarness(
      directory,
      'test --nemesis all --only BEGIN --horizon 2s --fail-fast -- sh order.sh',
    );
    expect(stdout.replace(/\s+/g, ' ')).toMatch(/DOUBLED.*is paused.*the compensation refunds/);
  });

  it('is not offered to accept a charge that stays behind a failed order', async () => {
    const { stdout } = await givingUp('takes-silence-for-decline', atCharge, '--verbose');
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
