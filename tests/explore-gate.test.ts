/** A gate and a budget, on two tests of the marketplace. `explore-gate.deep.test.ts` has the planted bugs. */
import { rmSync } from 'node:fs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { command, makeProject } from '../bench/gate/project.ts';
import { deep } from './test-support/cases.ts';
import { hasPythonModule } from './test-support/needs.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { runHarness } from './test-support/whole-run.ts';

function explore(flags: string, folder = makeProject('harmless')) {
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return runHarness(
    folder,
    `explore --horizon 500ms ${flags} -- ${command.join(' ')} test_market.py::test[tips-0] test_market.py::test[bids-0]`,
  );
}

describe.runIf(hasOwnNetworksAnd('psql') && hasPythonModule('pytest'))('a pull request', () => {
  it('passes once the step that it touches has passed, and tries the others too', async () => {
    const { code, stdout } = await explore('--changed main --only lost-response*COMMIT');
    const text = stdout.replace(/\s+/g, ' ');
    expect([code, text]).toEqual([
      0,
      expect.stringMatching(/VALID for the change.*in routes\/tips.mjs; \d+ were chosen/),
    ]);
  });

  if (deep)
    it('is ended by its budget before the first trial, and --allow-unknown warns of that', async () => {
      const folder = makeProject('harmless');
      const { code, stdout, stderr } = await explore('--changed main --budget 1s --allow-unknown', folder);
      expect([code, stdout]).toEqual([0, expect.stringContaining('No trial was run: the budget was used up')]);
      expect(stderr).toContain('warning: no trial was run');
      const resumed = await runHarness(folder, 'explore --resume runs/latest');
      expect([resumed.code, resumed.stderr]).toEqual([64, expect.stringContaining("can't be resumed")]);
    });
});
