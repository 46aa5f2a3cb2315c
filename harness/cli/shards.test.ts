/** `harness report` of stored shards, each of which has explored a simulated shop. */
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { composeVerdict } from '../../checkers/index.ts';
import { noEvidence } from '../../core/evidence/run.ts';
import { resolveForTest, testCatalogue } from '../config/test-support/index.ts';
import { registry } from '../registry.ts';
import { checkersOf, checkLimits, exitCodeOf, type RunIo, secretsOf, writeReports } from '../runs/index.ts';
import { identify } from '../runs/judge/summary.ts';
import { createRunDirectory } from '../runs/stored/run-directory.ts';
import { readRun } from '../runs/stored/saved-run.ts';
import { startRunClock } from '../runs/time.ts';
import { addToJournal } from '../trials/live/record/journal.ts';
import { type Blueprint, plainShop } from '../trials/live/test-support/blueprints.ts';
import { exploreSimulated, lostCharge, madeIn } from '../trials/live/test-support/index.ts';
import { explorationOf } from '../trials/verdict/exploration.ts';
import type { CommandContext } from './command.ts';
import { reportCommand } from './commands/report.ts';

const runsDirectory = mkdtempSync(path.join(tmpdir(), 'seamproof-shards-'));
afterAll(() => rmSync(runsDirectory, { recursive: true }));

const io = { stdout: () => undefined, stderr: () => undefined, colour: false } as unknown as RunIo;
const context = { io, registry, workingDirectory: runsDirectory, loadCatalogue: async () => testCatalogue };
const brokenShop: Blueprint = { ...plainShop, mistake: 'fresh key' };

interface Shard {
  readonly directory: string;
  readonly exitCode: number;
  readonly made: number;
}

interface Settings {
  readonly shop?: Blueprint;
  readonly of?: number;
  readonly skip?: string[];
  readonly allowUnknown?: boolean;
  readonly commit?: string;
  readonly compareLibraries?: true;
}

/** They share a single trial, and the shard that has it comes first. Shard n took n minutes. */
async function shards(settings: Settings = {}): Promise<Shard[]> {
  const { shop = plainShop, of = 2, skip = [], allowUnknown = false, commit = 'a', compareLibraries } = settings;
  const usual = { ...resolveForTest({ flags: { nemesis: 'explore' } }), runsDirectory, reporters: [], allowUnknown };
  const all: Shard[] = [];
  for (let index = 1; index <= of; index += 1) {
    const options = {
      only: [lostCharge],
      ...(skip[0] && { skip }),
      ...(compareLibraries && { compareLibraries }),
      shard: { index, of },
    };
    const config = { ...usual, ...options, workload: 'suite' };
    const explored = await exploreSimulated(shop, options);
    const clock = { ...startRunClock(), now: () => index * 60e9 };
    const directory = createRunDirectory(runsDirectory, config.name, clock.startedAtIso);
    const run = { config, registry, clock, directory, secrets: secretsOf(config) };
    addToJournal(run, explored.log);
    writeFileSync(path.join(directory, 'history.jsonl'), '');
    const evidence = { ...noEvidence, workload: 'suite', exploration: { ...explorationOf(explored.log), commit } };
    const verdict = await composeVerdict(evidence, checkersOf(run), checkLimits);
    const exitCode = exitCodeOf(verdict.verdict, config, []);
    const stats = { ops: {}, opsPerSecond: 0, missed: 0 };
    await writeReports(
      run,
      { verdict, evidence, run: { ...identify(run), stats, thresholds: [], remarks: [], exitCode } },
      io,
      [],
    );
    all.push({ directory, exitCode, made: madeIn(explored).length });
  }
  return all.sort((a, b) => b.made - a.made);
}

const report = (given: readonly Shard[]): Promise<number> =>
  reportCommand.run(
    { run: given.map(({ directory }) => directory), reporter: 'junit' },
    context as unknown as CommandContext,
  );
const latest = async (): Promise<Awaited<ReturnType<typeof readRun>>['report']> =>
  (await readRun(path.join(runsDirectory, 'latest'), registry)).report;

describe('shards', () => {
  it('pass if they get no trial, but not all together', async () => {
    const some = await shards();
    expect(some).toMatchObject([
      { made: 1, exitCode: 0 },
      { made: 0, exitCode: 0 },
    ]);
    expect(await report(some)).toBe(0);
    expect(await report(await shards({ skip: [lostCharge] }))).toBe(2);
  });

  it.each([
    [{ commit: 'b' }, 'they are of the commits a and b'],
    [{ compareLibraries: true as const }, 'they were planned differently'],
  ])('are refused if one has %j', async (other, why) => {
    await expect(report([(await shards())[0], (await shards(other))[1]] as Shard[])).rejects.toThrow(why);
  });

  it('took as long as the slowest, and keep their name', async () => {
    await report(await shards());
    expect((await latest()).run).toMatchObject({ durationMs: 120_000, workload: 'suite' });
  });

  it('do not pass alone, and still get their reports', async () => {
    const [own] = (await shards()) as [Shard];
    expect(await report([own])).toBe(2);
    expect(existsSync(path.join(own.directory, 'junit.xml'))).toBe(true);
    expect(await report((await shards({ shop: brokenShop })).slice(0, 1))).toBe(1);
    expect(await report(await shards({ shop: brokenShop, of: 1 }))).toBe(1);
  });

  // It may have found something in a race, which no verdict requires.
  it.each([false, true])(
    'do not pass without one that has no required trial (allowUnknown: %s)',
    async (allowUnknown) => {
      expect(await report((await shards({ of: 3, allowUnknown })).slice(0, 2))).toBe(2);
      expect((await latest()).verdict.checkers['endings']?.summary).toMatch(/^there is no run of shard \d\/3/);
    },
  );

  it('do not pass with two runs of one, since the older would speak for the newer', async () => {
    expect(await report([...(await shards()), ...(await shards()).slice(0, 1)])).toBe(2);
  });

  it('give a run whose reports can be written again, whatever its verdict is', async () => {
    expect(await report(await shards({ shop: brokenShop }))).toBe(1);
    expect(await report([{ directory: (await latest()).run.runDirectory, exitCode: 1, made: 1 }])).toBe(0);
  });
});
