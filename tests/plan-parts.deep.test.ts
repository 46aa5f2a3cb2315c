/** One plan in several runs of the real command: lanes, shards, a budget, a crash, and a gate. */
import { execFileSync } from 'node:child_process';
import { appendFileSync, existsSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { copyOfPayouts } from './test-support/examples.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { repairPayouts } from './test-support/repair-payouts.ts';
import { startHarness } from './test-support/whole-run.ts';

interface Entry {
  readonly name: string;
  readonly state: string;
  readonly faults: readonly string[];
}

const test = (flags: string): string =>
  `test --nemesis lost-response,lost-request,kill --horizon 2s --json ${flags} -- sh order.sh`;

async function run(directory: string, line: string) {
  const { code, stdout, stderr } = await startHarness(directory, line).finished;
  expect(stdout, stderr).not.toBe('');
  const report = JSON.parse(stdout);
  const entries: readonly Entry[] = report.coverage?.entries ?? [];
  const table = entries.map(({ name, state }) => `${name}: ${state}`).sort();
  return { code, stdout, entries, table, directory: path.resolve(directory, report.runDirectory) };
}

function repaired(): string {
  const directory = copyOfPayouts();
  repairPayouts(directory);
  return directory;
}

const fromEarlier = (entries: readonly Entry[]) => entries.filter(({ faults }) => faults[0]?.startsWith('earlier/'));

describe.runIf(hasOwnNetworksAnd('psql', 'curl', 'git'))('a plan in parts', () => {
  it('has the coverage of one run in merged shards, and fails without one of them', async () => {
    const directory = repaired();
    const whole = await run(directory, test('--lanes 1'));
    const shards = [
      await run(directory, test('--shard 1/2 --lanes 1')),
      await run(directory, test('--shard 2/2 --lanes 2')),
    ];
    const merged = await run(directory, `report ${shards.map((one) => one.directory).join(' ')} --reporter json`);
    expect([whole, ...shards, merged].map(({ code }) => code)).toEqual([0, 0, 0, 0]);
    expect(merged.table).toEqual(whole.table);
    const [one = 0, two = 0, all] = [...shards, merged].map(({ stdout }) => {
      const { stats, checkers } = JSON.parse(stdout);
      const ok = Object.values<{ ok: number }>(stats.ops).reduce((sum, counts) => sum + counts.ok, 0);
      expect(checkers.stats.examined.ok).toBe(ok);
      return ok;
    });
    expect(all).toBe(one + two);
    const half = await run(directory, `report ${shards[1]?.directory} --reporter json`);
    expect([half.code, half.stdout]).toEqual([2, expect.stringContaining('there is no run of shard 1/2')]);
  });

  it('knows a finding of one lane in two, and rechecks only its trials', async () => {
    const directory = copyOfPayouts();
    const first = await run(directory, test('--lanes 2'));
    expect(first.code).toBe(1);
    const recheck = await run(directory, 'test --recheck all --json');
    const hitsIn = ({ entries }: typeof first) => entries.filter(({ state }) => state === 'hit').length;
    expect([recheck.code, hitsIn(recheck) < hitsIn(first) / 2]).toEqual([1, true]);
    await startHarness(directory, 'test --record-known').finished;
    for (const lanes of [1, 3]) expect((await run(directory, test(`--lanes ${lanes}`))).code).toBe(0);
  });

  it('names what a budget has left, and goes on from there', async () => {
    const directory = repaired();
    const first = await run(directory, test('--lanes 1 --budget 1s'));
    expect([first.code, first.stdout]).toEqual([2, expect.stringContaining('the budget was used up')]);
    expect((await run(directory, 'test --resume runs/latest --json')).code).toBe(0);
    const again = await run(directory, 'test --resume runs/latest --json');
    expect([again.code, fromEarlier(again.entries)]).toEqual([0, again.entries.filter(({ state }) => state === 'hit')]);
  });

  it('shares the storms among lanes, and has the failed one in the graph of the first', async () => {
    const storms = 'test --nemesis retry-storm --horizon 2s --lanes 3 --rate 1.5 --json -- sh order.sh';
    const sound = await run(repaired(), storms);
    expect([sound.code, sound.entries.some(({ faults }) => faults[0]?.startsWith('lane-'))]).toEqual([0, true]);
    const broken = await run(copyOfPayouts(), storms);
    const { checkers } = JSON.parse(readFileSync(path.join(broken.directory, 'verdict.json'), 'utf8'));
    expect([broken.code, checkers.storms.summary]).toEqual([1, expect.not.stringContaining('In lane')]);
  });

  it('repeats a new outage on a fresh copy, and no storm whose outage is known', { timeout: 900_000 }, async () => {
    const directory = repaired();
    const api = path.join(directory, 'api.mjs');
    const broken = readFileSync(api, 'utf8')
      .replace('serve(async (request) => {', "let isBroken = false;\n$&\n  if (isBroken) throw new Error('broken');")
      .replace('await retry(() => save(cart, cents))', '$&.catch((error) => { isBroken = true; throw error; })');
    writeFileSync(api, broken);
    const flags = '--horizon 2s --recover-within 6s --lanes 3 --rate 1.5 --json';
    const storms = `test --nemesis retry-storm:how=fail ${flags} -- sh order.sh`;
    const first = await run(directory, storms);
    const { checkers } = JSON.parse(readFileSync(path.join(first.directory, 'verdict.json'), 'utf8'));
    expect([first.code, checkers.efficacy.verdict]).toEqual([1, 'valid']);
    await startHarness(directory, 'test --record-known').finished;
    const gate = await run(directory, storms);
    const ofDb = gate.entries.find(({ name }) => name.endsWith(' db'));
    expect([gate.code, ofDb?.faults.length]).toEqual([0, 1]);
  });

  it('has a finding, which can be known, and no doubt besides for a worker that dies in a storm', async () => {
    const directory = repaired();
    for (const [name, text, instead] of [
      ['worker.mjs', 'console.error', '() => process.exit(1)'],
      ['compose.yaml', 'unless-stopped', '"no"'],
    ] as const) {
      const file = path.join(directory, name);
      writeFileSync(file, readFileSync(file, 'utf8').replace(text, instead));
    }
    const flags = '--horizon 2s --recover-within 4s --lanes 1 --json';
    const { stdout } = await run(directory, `test --nemesis retry-storm:to=db:how=fail ${flags} -- sh order.sh`);
    const { effects, course } = JSON.parse(stdout).checkers;
    expect(effects.summary).toContain('worker ends, and has no restart policy');
    expect(course?.verdict ?? 'valid', course?.summary).toBe('valid');
  });

  it('blames the faults for a crash that comes again, although the worker is slow to exit', async () => {
    const directory = repaired();
    const file = path.join(directory, 'worker.mjs');
    const slowExit = '(error) => sleep(7000, console.error(error)).then(() => process.exit(1))';
    writeFileSync(file, readFileSync(file, 'utf8').replace('console.error', slowExit));
    const flags = '--nemesis lost-request:from=worker --horizon 10s --lanes 1 --json';
    const { stdout } = await run(directory, `test ${flags} -- sh order.sh`);
    const { course } = JSON.parse(stdout).checkers;
    expect(stdout).toContain('worker exits');
    expect(course?.verdict ?? 'valid', course?.summary).toBe('valid');
  });

  it('kills a lane that hangs when the budget is used up', async () => {
    const directory = repaired();
    const { finished } = startHarness(directory, test('--lanes 2 --budget 2m'));
    const journal = path.join(directory, 'runs/latest/lane-2/latest/attempts.jsonl');
    const hasTried = (): boolean => existsSync(journal) && readFileSync(journal, 'utf8').includes('"is":"tried"');
    await expect.poll(hasTried, { timeout: 200_000 }).toBe(true);
    const [first = ''] = readFileSync(path.join(path.dirname(journal), 'journal.jsonl'), 'utf8').split('\n');
    process.kill(JSON.parse(first).pid, 'SIGSTOP');
    const { code, stdout } = await finished;
    expect([code, stdout]).toEqual([
      2,
      expect.stringContaining('lane 2 ended without a verdict: it was still running'),
    ]);
  });

  it.each(['SIGINT', 'SIGKILL'] as const)('goes on after %s', async (signal) => {
    const directory = repaired();
    const { child, finished } = startHarness(directory, test('--lanes 1'));
    const journal = path.join(directory, 'runs/latest/attempts.jsonl');
    const hasKilled = (): boolean =>
      existsSync(journal) && /"is":"proven"[^\n]*: kill-/.test(readFileSync(journal, 'utf8'));
    await expect.poll(hasKilled, { timeout: 200_000 }).toBe(true);
    const earlier = realpathSync(path.dirname(journal));
    process.kill(-(child.pid as number), signal);
    await finished;
    const resumed = await run(directory, `test --resume ${earlier} --json`);
    expect([resumed.code, fromEarlier(resumed.entries).length > 0]).toEqual([0, true]);
  });

  it('begins a gate with what has changed, and prints its plan without a fault', async () => {
    const directory = copyOfPayouts();
    const git = (line: string) =>
      execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@b.example', ...line.split(' ')], {
        cwd: directory,
      });
    for (const line of ['init -q', 'add .', 'commit -qm first']) git(line);
    appendFileSync(path.join(directory, 'api.mjs'), '// changed\n');
    const dry = await startHarness(directory, test('--dry-run').replace('--json ', '')).finished;
    expect([dry.code, dry.stdout]).toEqual([
      0,
      expect.stringContaining('  order: lost-response api>db INSERT orders\n'),
    ]);
    expect(existsSync(path.join(directory, 'runs/latest'))).toBe(false);
    expect((await run(directory, test('--changed HEAD --fail-fast --lanes 1'))).code).toBe(1);
  });
});
