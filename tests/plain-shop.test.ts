/** A shop that has little in common with the reference pipeline. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { runExpecting, runHarness, temporaryDirectory } from './test-support/whole-run.ts';

const directory = temporaryDirectory();
afterAll(() => directory.remove());
const line = `test --target ${path.join(import.meta.dirname, 'plain-shop/target.ts')} --time 1 --rate 200 --seed 1`;

it('is valid, and the verdict says what was not judged', async () => {
  const { code, stdout, stderr } = await runExpecting('valid', directory.path, line);
  expect(code, stdout + stderr).toBe(0);
  expect(stdout).toContain('Not judged: ');
  // The terminal shows four remarks, and a slow machine adds one of its own.
  const page = readFileSync(path.join(directory.path, 'runs/latest/report.html'), 'utf8');
  for (const what of ['whether an order has the right price', 'repeated placements', 'money', 'the responses to'])
    expect(page).toContain(`ot judged: ${what}`);
});

it('is invalid if it loses an order', async () => {
  const { checkers } = (await runHarness(directory.path, `${line} --target-option forgets=1 --json`)).report();
  expect(checkers['acknowledged-loss']).toMatchObject({
    verdict: 'invalid',
    evidence: [{ data: { clause: 'order-lost', orderId: '1' } }],
  });
});
