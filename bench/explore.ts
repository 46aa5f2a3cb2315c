/**
 * Measures the seconds of trials until `harness explore` first shows each mistake of the order service, its trials a
 * second, and the share of them that reach their seam. It needs what examples/order-service needs.
 *
 * Try it: npm run bench:explore
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { explore } from 'seamproof';
import { breaksPromise, type Exploration } from '../core/evidence/exploration.ts';

const target = new URL('../examples/order-service/target.ts', import.meta.url);
const runsDirectory = mkdtempSync(path.join(tmpdir(), 'seamproof-explore-'));
const rounded = (value: number): number => Number(value.toFixed(1));

async function measure(targetOption: string): Promise<object> {
  const began = performance.now();
  const { verdict, runDirectory } = await explore({
    target,
    runsDirectory,
    targetOption,
    skip: 'kill-broker',
    failFast: true,
  });
  const { trials, endings, trialsMs } = JSON.parse(
    readFileSync(path.join(runDirectory, 'exploration.json'), 'utf8'),
  ) as Exploration;
  const sum = (count: 'tries' | 'reached'): number => trials.reduce((all, trial) => all + trial[count], 0);
  const first = endings.find(breaksPromise);
  return {
    verdict,
    trials: sum('tries'),
    ...(first === undefined
      ? { 'trials a second': rounded(sum('tries') / (trialsMs / 1000)) }
      : { 'first finding, s': rounded(first.foundAfterMs / 1000) }),
    'reached, %': rounded((100 * sum('reached')) / sum('tries')),
    'whole run, s': Math.round((performance.now() - began) / 1000),
  };
}

try {
  const rows: Record<string, object> = { sound: await measure('OUTBOX=on') };
  for (const safeguard of ['PAYMENT_KEYS', 'OUTBOX', 'EVENT_IDS'])
    rows[`${safeguard}=off`] = await measure(`${safeguard}=off`);
  console.table(rows);
} finally {
  rmSync(runsDirectory, { recursive: true });
}
