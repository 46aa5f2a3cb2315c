/** `--changed`, where the changed code is on no stack of the step that it breaks. */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { patient, projectOf, type Report } from './support/project.ts';
import { expectFinding } from './support/verdicts.ts';

async function gateAfter(name: string, from: RegExp, to: string): Promise<Report> {
  const { file, explore } = await projectOf('guarded-retry');
  const author = ['-c', 'user.name=Ann', '-c', 'user.email=ann@team.example'];
  for (const line of ['init -b main', 'add .', 'commit -m Begin'])
    execFileSync('git', [...author, ...line.split(' ')], { cwd: file('.'), stdio: 'ignore' });
  writeFileSync(file(name), readFileSync(file(name), 'utf8').replace(from, to));
  writeFileSync(file('unused.mjs'), "import './queries.mjs';");
  return explore({
    command: 'sh journey.sh',
    horizon: '1',
    only: ['lost-response api>db'],
    failFast: true,
    more: ['--changed', 'main'],
  });
}

describe.runIf(hasOwnNetworksAnd('psql'))('the gate', patient, () => {
  it('passes a comment, and a script that no service loads', async () => {
    const { exitCode, exploration } = await gateAfter('queries.mjs', /$/, '// A remark.');
    expect([exitCode, exploration.change?.unassigned]).toEqual([0, []]);
  });

  it.each([
    ['a retry without its guard', 'queries.mjs', /.*rowCount.*/, ''],
    ['a helper that computes a fresh key', 'keys.mjs', /`.*`/, 'crypto.randomUUID()'],
  ])('fails %s, in a trial that it requires', async (_, name, from, to) => {
    const report = await gateAfter(name, from, to);
    expectFinding(report, 'doubled', /payments/);
    expect(report.exploration.trials.find(({ endings }) => endings.length > 0)?.isRequired).toBe(true);
  });
});
