/** Runs `tests/stand-ins`, whose node calls a stand-in under its outside name, by HTTP and HTTPS. */
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { readTrafficOf, runHarness, temporaryDirectory } from './whole-run.ts';

const target = path.join(import.meta.dirname, '../stand-ins/target.ts');

/** Loses responses of the provider. Resolves with the verdict on the set. */
export async function runPaidSet(driver: string, environment: Readonly<Record<string, string>> = {}) {
  const directory = temporaryDirectory();
  onTestFinished(directory.remove);
  const line = `test --target ${target} --workload set --nemesis lost-response:to=pay.example --rate 20 --time 6`;
  const { stderr, report } = await runHarness(
    directory.path,
    `${line} --seed 1 --driver ${driver} --json`,
    environment,
  );
  expect(stderr).toMatch(/can't find the host mail.example; .*standIns: \{ 'mail.example': standIn/);
  const { checkers, runDirectory } = report();
  expect(checkers['efficacy']?.verdict, stderr).toBe('valid');
  const traffic = readTrafficOf(runDirectory);
  // The element chooses one of the provider's three URLs.
  const charged = traffic.filter(({ to, status }) => to === 'pay.example' && status === 200);
  expect(new Set(charged.map(({ idempotencyKey = '' }) => Number(idempotencyKey.slice(4)) % 3)).size).toBe(3);
  expect(traffic).toContainEqual(expect.objectContaining({ from: 'pay.example', name: 'POST /paid' }));
  expect(spawnSync('grep', ['-r', 'live-credential', runDirectory]).status).toBe(1);
  return checkers['set']?.verdict;
}
