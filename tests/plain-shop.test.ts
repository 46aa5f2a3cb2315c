/** A shop that has little in common with the reference pipeline. */
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { runExpecting, runHarness, temporaryDirectory } from './test-support/whole-run.ts';

const directory = temporaryDirectory();
afterAll(() => directory.remove());
const line = `test --target ${path.join(import.meta.dirname, 'plain-shop/target.ts')} --time 1 --rate 200 --seed 1`;

it('is valid, and the verdict says what was not judged', async () => {
  const { code, stdout, stderr } = await runExpecting('valid', directory.path, line);
  expect(code, stdout + stderr).toBe(0);
  for (const what of ['whether an order has the right price', 'repeated placements', 'money', 'the responses to'])
    expect(stdout).toContain(`ot judged: ${what}`);
});

it('is invalid if it loses an order', async () => {
  const { checkers } = (await runHarness(directory.path, `${line} --target-option forgets=1 --json`)).report();
  expect(checkers['acknowledged-loss']).toMatchObject({
    verdict: 'invalid',
    evidence: [{ data: { clause: 'order-lost', orderId: '1' } }],
  });
});
