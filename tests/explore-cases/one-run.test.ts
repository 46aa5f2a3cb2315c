/** `explore` is `test` with another default plan. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { runHarness } from '../test-support/whole-run.ts';
import { patient, projectOf } from './support/project.ts';

it.runIf(hasOwnNetworksAnd('psql'))(
  'each command makes the plan of the other, and knows its findings',
  patient,
  async () => {
    const project = await projectOf('overlapping-retry');
    const payments = project.file('payments.mjs');
    writeFileSync(payments, readFileSync(payments, 'utf8').replace('if (rowCount === 0) ', ''));
    const flags = { command: 'sh journey.sh', horizon: '500ms', options: { MODE: 'no-key' } };
    const harness = (line: string) => runHarness(project.file('.'), line);

    const load = await project.run({
      ...flags,
      only: ['lost-response api>payments'],
      more: ['--nemesis', 'lost-response'],
    });
    expect([load.code, existsSync(project.file('runs/latest/effects.json'))], load.stdout).toEqual([1, true]);
    expect((await harness('explore --record-known')).stderr).toContain('1 entry added');

    const more = ['--nemesis', 'explore', '--kill-stores'];
    const explored = await project.test({ ...flags, only: ['error-after api>payments'], more });
    expect([explored.code, explored.stdout]).toEqual([0, expect.stringContaining('1 known')]);
    expect(explored.stdout).toMatch(/Run again +npx harness explore .*--kill-stores/);
    for (const file of ['exploration.json', 'trials.jsonl', 'copy-1/logs'])
      expect(existsSync(project.file(`runs/latest/${file}`)), file).toBe(true);
    expect((await harness('test --rejudge --resume runs/latest')).code).toBe(0);
  },
);
