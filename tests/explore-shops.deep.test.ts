/** `harness explore` on targets that export no journeys, and get those of the workload `orders`. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import type { Exploration } from '../core/evidence/exploration.ts';
import { runExpecting, temporaryDirectory } from './test-support/whole-run.ts';

const directory = temporaryDirectory();
afterAll(() => directory.remove());

async function explore(verdict: 'valid' | 'invalid', flags: string): Promise<Exploration> {
  const { stdout, stderr, report } = await runExpecting(verdict, directory.path, `explore --horizon 3 --json ${flags}`);
  expect(report().verdict, stdout + stderr).toBe(verdict);
  return JSON.parse(readFileSync(path.join(report().runDirectory, 'exploration.json'), 'utf8'));
}

it('finds the seams of the reference pipeline, and nothing wrong when it is killed after a payment', async () => {
  const { journeys, trials } = await explore('valid', '--only kill-caller*order>payment');
  const made = trials.filter(({ status }) => status === 'made');
  expect(made.map(({ journey }) => journey).sort()).toEqual(['cancel', 'declined', 'place']);
  const [place, , cancel] = journeys.map(({ seams }) =>
    seams.map(({ from, to, request }) => `${from}>${to} ${request}`),
  );
  expect(place).toEqual(
    expect.arrayContaining(['order>order POST /orders', 'payment>replica replica-write payment/*']),
  );
  expect(place?.join()).not.toMatch(/lease\/|scan|payment\/\* #2/);
  expect(cancel?.join()).not.toContain('capture');
});

it('finds a double charge with no fault named, and tells its story without the background', async () => {
  const [ending] = (await explore('invalid', '--bug fresh-key-per-retry --fail-fast --only place:')).endings;
  expect(ending?.summary).toMatch(/capture of order \w+ happened 2 times/);
  expect(JSON.stringify(ending?.story)).toContain('replica-write payment/*');
  expect(JSON.stringify(ending?.story)).not.toContain('replica-write lease/');
});

it('calls an order that never ends stuck', async () => {
  const { endings } = await explore(
    'invalid',
    '--bug successor-forgets-unfinished --fail-fast --only kill-caller*refund',
  );
  expect(endings).toMatchObject([{ journey: 'cancel', kind: 'stuck', isConfirmed: true }]);
});

it('only places orders in a shop that describes no more, and repeats none without a key', async () => {
  const target = path.join(import.meta.dirname, 'plain-shop/target.ts');
  const { trials } = await explore('valid', `--target ${target} --only lost-response`);
  expect(trials.filter(({ status }) => status === 'made')).toMatchObject([{ journey: 'place', tries: 1 }]);
});
