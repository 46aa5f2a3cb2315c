/** Each secret of `tests/secrets` has `SECRET` in it. None may leave a run, except in `data/`. */
import { existsSync, readdirSync, readFileSync, realpathSync, rmSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { start } from 'seamproof';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Exploration } from '../core/evidence/exploration.ts';
import { checked } from './secrets/target.ts';
import { deep } from './test-support/cases.ts';
import {
  type FinishedRun,
  killWithGuardian,
  runHarness,
  startHarness,
  temporaryDirectory,
} from './test-support/whole-run.ts';

const target = path.join(import.meta.dirname, 'secrets/target.ts');
const shop = `--target ${target} --target-option API_KEY=SECRETkey`;

function folder(): string {
  const directory = temporaryDirectory();
  onTestFinished(directory.remove);
  return directory.path;
}

/** With some text around them. */
function leaksIn(directory: string, ...runs: readonly FinishedRun[]): readonly string[] {
  const files = readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter(
    (file) => !/(?:^|\/)data\//.test(file) && statSync(path.join(directory, file)).isFile(),
  );
  const texts = [
    ...files.map((file) => [file, readFileSync(path.join(directory, file), 'utf8')]),
    ...runs.map(({ stdout, stderr }) => ['the terminal', stdout + stderr]),
  ];
  return texts.flatMap(([place, text]) => text?.match(/.{0,40}SECRET\w*/)?.map((leak) => `${place}: ${leak}`) ?? []);
}

const logIn = (directory: string, part = ''): string =>
  readFileSync(path.join(directory, 'runs/latest', part, 'logs/api-1.log'), 'utf8');

describe('the secrets of a system', () => {
  it('are masked by `test` and `report`, but not for checkers and replays', async () => {
    const directory = folder();
    const load = '--workload checked --nemesis lost-response:to=pay.example:count=1:windowMs=2500 --time 6 --seed 5';
    const run = await runHarness(directory, `test ${shop} ${load} --checkers journeys,tokens --add-reporter markdown`);
    expect([run.code, run.stdout]).toEqual([1, expect.stringMatching(/charging \S+ with \*\*\*API_KEY\*\*\*/)]);
    expect(leaksIn(directory, run)).toEqual([]);

    const stored = realpathSync(path.join(directory, 'runs/latest'));
    const reported = await runHarness(directory, `report ${stored} --reporter html,json`);
    expect(reported.report().checkers['tokens']?.verdict).toBe('valid');
    const check = () => runHarness(directory, `check ${stored} --checker tokens`);
    const again = await check();
    expect([again.code, leaksIn(directory, reported, again)]).toEqual([0, []]);

    rmSync(path.join(stored, 'data'), { recursive: true });
    expect((await check()).code).toBe(2);
    expect((await runHarness(directory, `replay ${stored}`)).stderr).toContain('set the variable API_KEY');
  });

  if (deep)
    it('are masked by `explore`, whose masked entries can be pasted', async () => {
      const directory = folder();
      const explore = (flags: string) => runHarness(directory, `explore ${flags} --json`);
      const only = '--only order:*lost-response*pay.example';
      const found = await explore(`${shop} ${only} --lanes 2`);
      expect([found.code, leaksIn(directory, found)]).toEqual([1, []]);

      const [ending] = (JSON.parse(found.stdout).exploration as Exploration).endings;
      expect(ending?.trial).toContain('POST /accounts/***STRIPE_KEY***/charges');
      expect(ending?.acceptance).toContain('note=***STRIPE_KEY*** order=$order password=***');
      writeFileSync(path.join(directory, 'explore.accepted.yaml'), ending?.acceptance ?? '');
      const accepted = await explore(`--resume ${found.report().runDirectory}`);
      expect((JSON.parse(accepted.stdout).exploration as Exploration).endings).toMatchObject([
        { ruling: { is: 'accepted' } },
      ]);
      expect(leaksIn(directory, accepted)).toEqual([]);
    });

  if (deep)
    it('are masked in the lanes of a plan, which is repeated from its schedule', async () => {
      const directory = folder();
      const plan = '--workload order --nemesis lost-response,lost-request --only pay.example --lanes 2 --json';
      const run = await runHarness(directory, `test ${shop} ${plan}`);
      expect([run.code, leaksIn(directory, run)]).toEqual([1, []]);
      const replayed = await runHarness(directory, 'replay runs/latest --json');
      expect([replayed.code, leaksIn(directory, replayed)]).toEqual([1, []]);
    });

  it.each(['test --workload order', ...(deep ? ['explore'] : [])])(
    'are masked if `%s` fails to start',
    async (command) => {
      const directory = folder();
      const run = await runHarness(directory, `${command} --target ${target} --target-option API_KEY=SECRETrevoked`);
      expect([run.code, leaksIn(directory, run)]).toEqual([4, []]);
    },
  );

  it.each([...(deep ? ['SIGINT', 'SIGKILL'] : []), 'SIGKILL with its guardian'])('are masked after %s', async (end) => {
    const directory = folder();
    const running = startHarness(directory, `test ${shop} --workload checked --time 300 --rate 5`);
    onTestFinished(() => void running.child.kill());
    await running.seen(/warm-up/);
    await expect.poll(() => logIn(directory), { timeout: 60_000 }).toContain('charging');
    if (end === 'SIGINT' || end === 'SIGKILL') running.child.kill(end);
    else await killWithGuardian(directory, running);
    const run = await running.finished;
    // Only the run knew the key, which `start` gives the node.
    if (end.endsWith('guardian')) expect((await runHarness(directory, 'recover')).code).toBe(0);
    await expect
      .poll(() => existsSync(path.join(directory, 'runs/latest/data/.unmasked/.secrets.json')), { timeout: 60_000 })
      .toBe(false);
    expect(leaksIn(directory, run)).toEqual([]);
    expect(logIn(directory)).toContain('starting with ***STRIPE_KEY***');
  });

  if (deep)
    it('are masked in the failure of a test', async () => {
      const runsDirectory = folder();
      const system = await start(target, { runsDirectory });
      await system
        .link('api', 'pay.example')
        .on(/charges$/)
        .loseResponse();
      const failure = await system.perform(checked).then(String, String);
      await system.stop().catch(() => undefined);
      expect(failure).toMatch(/charged twice.*\*\*\*STRIPE_KEY\*\*\*/s);
      expect([failure.includes('SECRET'), leaksIn(runsDirectory)]).toEqual([false, []]);
    });
});
