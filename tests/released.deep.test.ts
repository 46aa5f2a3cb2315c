/**
 * What a release offered still works. Each release is built from the repository's own history, so this needs no stored
 * list that a change could edit along with the code.
 */
import { cpSync, existsSync, mkdirSync, readFileSync, realpathSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { execa, execaSync } from 'execa';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { impossible } from './test-support/needs.ts';
import { harnessOf, surfaceOf } from './test-support/surface.ts';
import { temporaryDirectory } from './test-support/whole-run.ts';

const releases = [
  { commit: 'e5b96ba', explores: false },
  { commit: '578b08b', explores: false },
  { commit: 'aa1cd9d', explores: true },
  { commit: '8101429', explores: true },
  { commit: 'ff8c4a5', explores: true },
  { commit: 'cc1fe8b', explores: true },
];

const root = path.resolve(import.meta.dirname, '..');
const hasHistory =
  releases.every(({ commit }) => !execaSync('git', ['cat-file', '-e', commit], { cwd: root, reject: false }).failed) ||
  impossible('the tests of released promises', 'this clone lacks the released commits; run git fetch --unshallow');

const storedIn = (run: string, file: string) => JSON.parse(readFileSync(path.join(run, file), 'utf8'));

describe.runIf(hasHistory).each(releases)('the release $commit', ({ commit, explores }) => {
  const directory = temporaryDirectory();
  const released = path.join(directory.path, 'released');
  afterAll(() => directory.remove());
  beforeAll(async () => {
    mkdirSync(released);
    await execa('git', ['archive', commit], { cwd: root }).pipe('tar', ['-x', '-C', released]);
    await execa('npm', ['ci', '--no-audit', '--no-fund'], { cwd: released });
  }, 900_000);

  /** A user's project that has this version installed. */
  function projectWith(version: string, name: string) {
    const cwd = path.join(directory.path, name);
    mkdirSync(path.join(cwd, 'node_modules'), { recursive: true });
    symlinkSync(version, path.join(cwd, 'node_modules/seamproof'));
    return { cwd, harness: harnessOf(version, cwd), latest: () => realpathSync(path.join(cwd, 'runs/latest')) };
  }

  it('has no command, flag, name or option that is gone', async () => {
    const [then, now] = [await surfaceOf(released), new Set(await surfaceOf(root))];
    expect(then).toEqual(expect.arrayContaining(['test --nemesis', 'nemeses pause-leader']));
    expect(then.filter((name) => !now.has(name))).toEqual([]);
  });

  it('has left runs that still open, with their verdicts and schedules', async () => {
    const [then, now] = [projectWith(released, 'tested-then'), projectWith(root, 'tested-now')];
    const { exitCode } = await then.harness('test --workload registers --nemesis kill --rate 10 --time 10');
    const run = then.latest();
    const { verdict } = storedIn(run, 'verdict.json');
    const reported = await now.harness(`report ${run} --reporter json,html`);
    expect([JSON.parse(reported.stdout).verdict, reported.exitCode], reported.stderr).toEqual([verdict, exitCode]);
    expect((await now.harness(`check ${run}`)).exitCode).toBe(0);
    expect((await now.harness(`test --schedule ${run}/schedule.json --dry-run`)).exitCode).toBe(0);
  });

  if (explores)
    it('has targets that still find their bug, and explorations that still open', async () => {
      const [then, now] = [projectWith(released, 'explored-then'), projectWith(root, 'explored-now')];
      const line = 'explore --target ./target.ts --use ./fresh-key.ts --only fresh*:*lost-response*>pay.example';
      const endings = [];
      for (const { cwd, harness, latest } of [then, now]) {
        cpSync(path.join(released, 'tests/journeys'), cwd, { recursive: true });
        const { exitCode, stderr } = await harness(`${line} --fail-fast --horizon 500ms`);
        expect(exitCode, stderr).toBe(1);
        const [{ kind, trial }] = storedIn(latest(), 'exploration.json').endings;
        endings.push(`${kind}: ${trial}`);
      }
      expect(endings[1]).toBe(endings[0]);
      const reported = await now.harness(`report ${then.latest()} --reporter list,html,junit`);
      expect([reported.stdout.includes('DOUBLED'), existsSync(path.join(then.latest(), 'junit.xml'))]).toEqual([
        true,
        true,
      ]);
    });
});
