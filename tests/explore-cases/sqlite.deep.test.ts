/** SQLite as the only store, wherever its file lies. */
import { writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { hasCompose } from '../test-support/engine.ts';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { runHarness } from '../test-support/whole-run.ts';
import { patient, projectOf, type Report } from './support/project.ts';
import { expectFinding, expectVerdict } from './support/verdicts.ts';

async function explore(options: Record<string, string>, ...more: string[]): Promise<Report> {
  const project = await projectOf('sqlite');
  const only = ['lost-response api>pay.example'];
  return project.explore({
    target: 'target.ts',
    command: 'sh journey.sh',
    horizon: '2s',
    failFast: true,
    only,
    options,
    more,
  });
}

describe.runIf(hasOwnNetworksAnd('curl'))('of a process', patient, () => {
  it('shows a doubled order', async () => expectFinding(await explore({}), 'doubled', /shop\/orders/));

  it('is valid if it is right, and its files are not named as left out', async () => {
    const report = await explore({ FIX: 'on' });
    expectVerdict(report, 'valid');
    expect(JSON.stringify(report.exploration.notCompared ?? [])).not.toContain('files in');
  });
});

it.runIf(hasOwnNetworksAnd('curl'))(
  'asks once about its statements, which a whole plan leaves untested',
  patient,
  async () => {
    const project = await projectOf('sqlite');
    const flags = { target: 'target.ts', command: 'sh journey.sh', horizon: '1s', options: { FIX: 'on' } };
    const first = await project.test({
      ...flags,
      more: ['retry-storm', 'kill', 'lost-request*>', 'lost-responses', 'race', 'client>'].flatMap((one) => [
        '--skip',
        one,
      ]),
    });
    expect([first.code, first.stdout]).toEqual([2, expect.stringContaining('statements:shop')]);
    writeFileSync(
      project.file('explore.accepted.yaml'),
      'ignore: { "statements:shop": each order is one transaction }',
    );
    expect((await runHarness(project.file('.'), 'test --rejudge')).code).toBe(0);
  },
);

describe.runIf(hasCompose())('of a container', patient, () => {
  it.each([
    ['its own file system', '/tmp'],
    ['a volume', '/data'],
    ['a bind mount', '/app'],
  ])('shows a doubled order in %s', async (_, FOLDER) =>
    expectFinding(await explore({ FOLDER }, '--driver', 'docker'), 'doubled', /shop\/orders/),
  );
});
