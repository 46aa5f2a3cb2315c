/** A command as the journey, and no target. The service charges twice if a response of Redis is lost. */
import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { hasPythonModule } from '../test-support/needs.ts';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { explore, type Flags, type Project, patient, projectOf, type Report } from './support/project.ts';
import { expectFinding, expectVerdict, questionsIn } from './support/verdicts.ts';

const canRun = hasOwnNetworksAnd('redis-server', 'curl');
const flags: Flags = { horizon: '1s', only: ['lost-response api>cache'], failFast: true, command: './journey.sh' };

const expectSecondCharge = (report: Report): void => expectFinding(report, 'doubled', /cache\/revenue /);

describe.runIf(canRun)('an end-to-end test', patient, () => {
  it.each([
    ['passes', './failing-test.sh repaired'],
    ['misses one image, and abandons another', './abandoned-image.sh'],
    ['loads its assets in any order', './assets-in-any-order.sh'],
    ['makes one more request in its first run', './first-run-prepares.sh'],
  ])('finds the second charge if it %s', async (_, command) => {
    expectSecondCharge(await explore('revenue', { ...flags, command }));
  });

  it('that fails without faults is unknown, with a question about its exit code', async () => {
    const report = await explore('revenue', { ...flags, command: './failing-test.sh' });
    expect(report).toMatchObject({ verdict: 'unknown', exitCode: 2 });
    expect(questionsIn(report)).toEqual(['exit-77']);
  });
});

describe.runIf(canRun)('a passing test', patient, () => {
  const run = (habit: string, trial: string) =>
    explore('revenue', { ...flags, only: [trial], command: `sh passing-test.sh ${habit}` });

  it.each(['expects-404', 'leaves-page'])('finds the second charge: %s', async (habit) => {
    expectSecondCharge(await run(habit, 'lost-response api>cache INCRBY'));
  });

  it('was promised nothing by a request that it has abandoned', async () => {
    expectVerdict(await run('leaves-page', 'lost-request api>cache SET reader'), 'valid');
  });

  it('is not valid if a route may be wrong', async () => {
    const report = await run('wrong-route', 'lost-request api>cache');
    expect([report.verdict, questionsIn(report)]).toEqual(['unknown', ['status-404-of-POST-chekout']]);
  });
});

describe.runIf(canRun)('a test with fixtures', patient, () => {
  const run = (habit: string, more: Flags) =>
    explore('cleans-up', { ...flags, command: `./journey.sh ${habit}`, ...more });

  it.each(['by-api', 'by-store', 'answers-first'])('hides no second charge by cleaning up %s', async (habit) => {
    expectFinding(await run(habit, { options: { BUG: 'pay' } }), 'doubled', /cache\/paid/);
  });

  it('still gets trials of its deletion', async () => {
    expectFinding(await run('by-api', { options: { BUG: 'close' } }), 'doubled', /cache\/refunded/);
  });

  it('is valid under all failures if the service is correct', async () => {
    expectVerdict(await run('all', { only: [] }), 'valid');
  });
});

describe.runIf(canRun)('a suite that goes on after a failed test', patient, () => {
  const suite = (trial: string) => explore('revenue', { horizon: '1s', only: [trial], command: './suite-goes-on.sh' });

  it('is valid if that test has left nothing', async () => {
    expectVerdict(await suite('lost-request api>cache SET cart'), 'valid');
  });

  it('still finds the bug in its second test', async () => {
    expectSecondCharge(await suite('lost-response api>cache INCRBY'));
  });
});

describe.runIf(canRun)('what statuses alone would hide', patient, () => {
  const withTest = (command: string, trial: string) => explore('answers', { horizon: '1s', only: [trial], command });

  it.each([
    ['refusal', 'lost-response api>cache', /success=false.*has left cache\/seat/],
    ['assertion', 'lost-response api>cache', /the test failed: .*expected 1 point/],
    ['shipping', 'lost-request api>cache SET cart', /succeeds although .* has failed/],
  ])('is to review: %s', async (test, trial, summary) => {
    const { verdict, exploration } = await withTest(`sh tests.sh ${test}`, trial);
    expect([verdict, exploration.endings]).toMatchObject(['unknown', [{ summary: expect.stringMatching(summary) }]]);
  });

  it.runIf(hasPythonModule('pytest')).each([
    ['build on each other are one journey', 'test_broken', 'valid', ['test_steps']],
    ['fail together too stay apart', 'test_order', 'unknown', ['test_cart', 'test_broken']],
  ])('tests that %s', async (_, leftOut, expected, names) => {
    const command = `python3 -B -m pytest test_steps.py --deselect test_steps.py::${leftOut}`;
    const { verdict, exploration } = await withTest(command, 'lost-response api>cache SET order');
    expect([verdict, exploration.journeys.map(({ name }) => name)]).toEqual([expected, names]);
  });
});

describe.runIf(canRun)('a service of the compose file', patient, () => {
  async function withServices(service: string, services: object): Promise<Project> {
    const project = await projectOf(service);
    writeFileSync(project.file('compose.override.yaml'), JSON.stringify({ services }));
    return project;
  }

  it.each([
    ['another service builds', {}],
    ['it builds too', { build: '.' }],
  ])('has the WORKDIR of an image that %s', async (_, api) => {
    const project = await withServices('image-of-a-sibling', { api });
    rmSync(project.file('api.mjs'));
    renameSync(project.file('../revenue/api.mjs'), project.file('src/api.mjs'));
    expectSecondCharge(await project.explore({ ...flags, command: '../revenue/journey.sh' }));
  });

  it('needs no command if it is Mailpit', async () => {
    const project = await withServices('revenue', { mailpit: { image: 'axllent/mailpit' } });
    expectSecondCharge(await project.explore(flags));
  });

  it('is refused by name if it has an unknown image and no command', async () => {
    const project = await withServices('revenue', { ledger: { image: 'example/ledger' } });
    const { code, stderr } = await project.run({ ...flags, more: ['--driver', 'local'] });
    expect(code).toBeOneOf([4, 64]);
    expect(stderr).toContain('ledger');
  });
});
