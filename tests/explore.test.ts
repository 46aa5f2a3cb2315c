/** Explorations of a shop of one process, whose only state is at its stand-in. */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { execa } from 'execa';
import { type ExploreOptions, explore } from 'seamproof';
import { seamproof } from 'seamproof/vitest';
import { afterAll, describe, expect, it } from 'vitest';
import type { Exploration } from '../core/evidence/exploration.ts';
import { checkout } from './journeys/target.ts';
import { deep } from './test-support/cases.ts';
import { runHarness, startHarness, temporaryDirectory } from './test-support/whole-run.ts';

const directory = temporaryDirectory();
afterAll(() => directory.remove());

const target = path.join(import.meta.dirname, 'journeys/target.ts');
const use = path.join(import.meta.dirname, 'journeys/fresh-key.ts');
const runsDirectory = path.join(directory.path, 'runs');
const test = seamproof(target, { runsDirectory, horizon: '500ms', timeout: 600_000 });
const stored = (run: string): Exploration => JSON.parse(readFileSync(path.join(run, 'exploration.json'), 'utf8'));
const madeIn = ({ trials }: Exploration) =>
  trials.flatMap(({ name, status }) => (status === 'made' ? name : [])).sort();

async function explored(options: ExploreOptions) {
  const report = await explore({ target, runsDirectory, horizon: '500ms', ...options });
  return { ...report, ...stored(report.runDirectory) };
}

const buying = (mistake: string, user = 'process.env.SEAMPROOF_ID') => [
  process.execPath,
  '-e',
  `fetch(process.env.SEAMPROOF_URL + '/checkout', { method: 'POST', headers: { cookie: 'user=' + ${user} }, body: '{"mistake":"${mistake}"}' })`,
];

describe('explore', () => {
  it('finds the second charge of a command, with no fault named and no check, and repeats it without learning', async () => {
    const { exitCode, summary, endings } = await explored({ command: buying('fresh-key'), failFast: true });
    expect(exitCode, summary).toBe(1);
    expect(endings).toMatchObject([
      {
        kind: 'doubled',
        told: 'success',
        with: ['pay.example/charges customer=$id'],
        trial: 'node: lost-response api>pay.example POST /charges',
        isConfirmed: true,
      },
    ]);
    const again = await explored({ command: buying('fresh-key'), only: endings[0]?.trial ?? '' });
    // A busy machine may stall the harness, which is a notice too.
    expect([again.verdict, again.notices.filter((text) => !text.includes('was stalled'))]).toEqual([
      'invalid',
      [expect.stringContaining('has learned was taken over')],
    ]);
  });

  it('has a confirmed finding on disk while it runs, and keeps it when it is stopped', async () => {
    const run = startHarness(
      directory.path,
      `explore --target ${target} --use ${use} --horizon 300ms --only fresh-key:*kill- --verbose`,
    );
    await run.seen(/found, confirmed: .*charges.*api-1 killed/s);
    const latest = path.join(runsDirectory, 'latest');
    expect(stored(latest).endings[0]).toMatchObject({ kind: 'doubled', isConfirmed: true });
    expect(readFileSync(path.join(latest, 'report.html'), 'utf8')).toContain('it is under way');
    run.child.kill('SIGINT');
    expect((await run.finished).stdout).toContain('INVALID');
  });

  it('is valid once a person has accepted the open ending', async () => {
    const options = { command: buying('refuses'), only: 'error api>' };
    const first = await explored(options);
    expect(first).toMatchObject({ verdict: 'unknown', endings: [{ kind: 'review' }] });
    const main = path.join(import.meta.dirname, '../dist/harness/cli/main.js');
    const judge = (flag: string, input = '') =>
      execa('node', [main, 'explore', flag, '--accept-file', 'ours.yaml'], {
        cwd: directory.path,
        input,
        reject: false,
      });
    expect((await judge('--rejudge')).exitCode).toBe(2);
    expect(await judge('--review', 'x\na\nit is told\n')).toMatchObject({
      exitCode: 0,
      stdout: expect.stringContaining('✓ VALID'),
    });
    expect((await judge('--rejudge')).exitCode).toBe(0);
    const durationOf = (run: string) => JSON.parse(readFileSync(path.join(run, 'run.json'), 'utf8')).summary.durationMs;
    expect(durationOf(path.join(runsDirectory, 'latest'))).toBeCloseTo(durationOf(first.runDirectory), -1);
    expect((await explored({ ...options, acceptFile: path.join(directory.path, 'ours.yaml') })).verdict).toBe('valid');
  });

  if (deep)
    it('fails only on what is not recorded as known', async () => {
      const acceptFile = path.join(directory.path, 'gate.accepted.yaml');
      writeFileSync(acceptFile, '');
      const [known, other] = ['lost-response api>', 'error-after api>'];
      const run = (mistake: string, ...only: string[]) => explored({ command: buying(mistake), only, acceptFile });
      expect((await run('fresh-key', known)).exitCode).toBe(1);
      expect((await runHarness(directory.path, `explore --record-known --accept-file ${acceptFile}`)).code).toBe(0);
      expect(await run('fresh-key', known)).toMatchObject({
        verdict: 'invalid',
        exitCode: 0,
        endings: [{ knownBecause: '' }],
      });
      expect(await run('fresh-key', known, other)).toMatchObject({
        exitCode: 1,
        endings: [{ newTrials: [expect.stringContaining(other)] }],
      });
      if (deep)
        expect(await run('', known)).toMatchObject({
          verdict: 'valid',
          known: { gone: [expect.stringContaining('twice')] },
        });
    });

  it('makes the same trials in two lanes, and when it is stopped and resumed', async () => {
    const only = 'lost-re';
    // A lane counts once it has made a trial. The slow failures keep the first from making them all.
    const inLanes = await explored({ only: [only, 'late ', 'link-down', 'kill-'], lanes: 2 });
    const lost = madeIn(inLanes).filter((name) => name.includes(only));
    expect([inLanes.verdict, inLanes.lanes, lost.length > 3], inLanes.summary).toEqual(['valid', 2, true]);
    expect(inLanes.phasesMs).toHaveProperty(['other lanes']);
    const stopped = startHarness(directory.path, `explore --target ${target} --only ${only} --horizon 300ms --verbose`);
    await stopped.seen(/(: passed.*){3}/s);
    stopped.child.kill('SIGINT');
    expect((await stopped.finished).code).toBe(130);
    const resumed = await runHarness(directory.path, 'explore --resume runs/latest --json --verbose');
    expect([resumed.code, madeIn(stored(resumed.report().runDirectory))]).toEqual([0, lost]);
    expect(resumed.stderr.split(': passed').length - 1).toBeLessThan(lost.length);
  });

  it('is not valid while the command fails without faults, and shows how', async () => {
    const [node = '', flag = '', buys = ''] = buying('');
    const command = [node, flag, `${buys}.finally(() => { console.error('no button "Pay"'); process.exit(77); })`];
    const first = await explored({ command, only: 'lost-response api>' });
    expect(first).toMatchObject({
      verdict: 'unknown',
      questions: [
        {
          name: 'exit-77',
          text: expect.stringMatching(/ended with 77 \("no button "Pay""\); its last request, .* got 2\d\d \S/),
        },
      ],
    });
    const acceptFile = path.join(directory.path, 'exit.yaml');
    writeFileSync(acceptFile, 'ignore: { exit-77: it always does }');
    expect((await runHarness(directory.path, `explore --rejudge --accept-file ${acceptFile}`)).code).toBe(0);
  });

  test.explore(checkout, deep ? {} : { only: 'lost-response ' });
});

if (deep)
  describe('explore, in depth', () => {
    it('makes no trial of a command that is refused at every step', async () => {
      const command = [
        process.execPath,
        '-e',
        "fetch(process.env.SEAMPROOF_URL + '/nowhere').then(() => process.exit(22))",
      ];
      expect(await explored({ command })).toMatchObject({
        summary: expect.stringContaining('is refused at every step'),
        trials: [],
      });
    });

    it('says before any trial that a command needs a fresh id', async () => {
      const summary = expect.stringContaining('the second run of node has different effects from its first');
      expect(await explored({ command: buying('', "'ann'") })).toMatchObject({
        verdict: 'unknown',
        summary,
        trials: [],
      });
    });

    it('is not valid if the command is ended before it is done', async () => {
      const [node = '', flag = '', buys = ''] = buying('');
      const command = [node, flag, `${buys}; setInterval(() => {}, 1000)`];
      expect(await explored({ command, opDeadline: '4s', only: 'lost-response api>' })).toMatchObject({
        verdict: 'unknown',
        questions: [{ name: 'exit-deadline', text: expect.stringContaining('raise --op-deadline') }],
      });
    });

    it('is not valid if no trial has the name', async () => {
      expect((await explored({ only: 'POST /refunds' })).summary).toContain('no trial name contains');
    });

    it('tries a customer who retries', async () => {
      const { endings } = await explored({ use, only: 'fresh-key: lost-response client>api POST /checkout' });
      expect(endings).toMatchObject([{ kind: 'doubled', retries: true, isConfirmed: true }]);
    });

    it('tries second failures within a budget', async () => {
      const found = await explored({
        only: 'checkout: lost-response api>*',
        skip: ['late', 'kill', 'link-down'],
        budget: '5m',
      });
      expect(found.verdict, found.summary).toBe('valid');
      expect(madeIn(found)).toContain(
        'checkout: lost-response api>pay.example POST /charges + error api>pay.example POST /charges #2',
      );
    });

    it('blames a late charge on the trial that caused it', async () => {
      const { verdict, endings } = await explored({
        command: buying('late-charge'),
        only: 'lost-response api>',
        horizon: '4s',
      });
      expect([verdict, endings]).toMatchObject(['invalid', [{ kind: 'doubled' }]]);
    });

    it('does not take a node that is slow to start for a system that is stuck', async () => {
      const { verdict, summary } = await explored({ command: buying('slow-start'), only: 'kill-callee client' });
      expect(verdict, summary).toBe('valid');
    });

    it('is not valid if a lane dies', async () => {
      const run = startHarness(directory.path, `explore --target ${target} --lanes 2 --horizon 300ms --verbose`);
      await run.seen(/lane 2: .*: passed/);
      const { stdout } = await execa('pgrep', ['--newest', '--full', `test --resume ${directory.path}/.*/lane-2$`]);
      process.kill(Number(stdout), 'SIGKILL');
      expect(await run.finished).toMatchObject({
        code: 2,
        stdout: expect.stringContaining('lane 2 ended without a verdict'),
      });
    });

    it('makes the same trials in shards as in lanes', async () => {
      const only = 'lost-re';
      const inLanes = await explored({ only, lanes: 2 });
      const [first, second] = [await explored({ only, shard: '1/2' }), await explored({ only, shard: '2/2' })];
      expect([...madeIn(first), ...madeIn(second)].sort()).toEqual(madeIn(inLanes));
      const merge = async (other: string) =>
        (await runHarness(directory.path, `report ${first.runDirectory} ${other}`)).code;
      expect([await merge(second.runDirectory), await merge(first.runDirectory)]).toEqual([0, 2]);
    });
  });
