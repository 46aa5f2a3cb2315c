/** A receiver that looks a key up and inserts it later. No single failure shows that, only a retry that overlaps. */
import { existsSync, writeFileSync } from 'node:fs';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { deep } from '../test-support/cases.ts';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { patient, projectOf } from './support/project.ts';

const command = 'sh journey.sh';

describe.runIf(hasOwnNetworksAnd('psql'))('a retry that overlaps its first try', patient, () => {
  it('is among the first twenty trials of the default plan, and its finding has a test that fails', async () => {
    const project = await projectOf('overlapping-retry');
    // A double click would show this bug too, and may come first.
    const { code, stdout } = await project.test({
      command,
      horizon: '2s',
      failFast: true,
      more: ['--skip', 'race', '--verbose'],
    });
    const text = stdout.replace(/\s+/g, ' ');
    expect(text).toMatch(/DOUBLED.*INSERT payments \(payments → db\) is slow, and the caller of payments tries again/);
    expect([code, Number(/(\d+) of \d+ trials of the plan hit/.exec(text)?.[1]) <= 20]).toEqual([1, true]);

    const [, options] = /await run\((.*)\);/.exec(stdout) ?? [];
    expect(options).toContain('overlapping-retry payments>db INSERT payments');
    if (!deep) return;
    const library = new URL('../../dist/harness/api/exports/index.js', import.meta.url);
    writeFileSync(
      project.file('again.mjs'),
      `console.log((await (await import('${library}')).run(${options})).verdict)`,
    );
    expect((await execa('node', ['again.mjs'], { cwd: project.file('.') })).stdout).toBe('invalid');
  });

  if (deep)
    it('is found by a double click, which does not wait for a script to use up its retries', async () => {
      const project = await projectOf('overlapping-retry');
      // What it sends between its tries differs from run to run, and must not keep the race from being judged.
      const between = 'echo >>tries; for n in $(seq $(wc -l <tries)); do curl -s -X POST "$SEAMPROOF_URL/$n"; done';
      const script = `for _ in $(seq 10); do sh journey.sh && exit; ${between}; sleep 1; done; touch gave-up; exit 1`;
      writeFileSync(project.file('retrying.sh'), script);
      const more = ['--nemesis', 'double-click'];
      const { code, stdout } = await project.test({ command: 'sh retrying.sh', horizon: '2s', failFast: true, more });
      expect([code, existsSync(project.file('gave-up'))], stdout).toEqual([1, false]);
    });

  if (deep)
    it.each([
      ['no-key', 'off', 1],
      ['no-key', 'on', 0],
      ['usual', 'on', 0],
    ])('with MODE=%s and FIX=%s exits with %i', async (MODE, FIX, expected) => {
      const project = await projectOf('overlapping-retry');
      const more = ['--nemesis', 'overlapping-retry,double-click'];
      const { code, stdout } = await project.test({ command, horizon: '4s', options: { MODE, FIX }, more });
      expect(code, stdout).toBe(expected);
    });
});
