/** Somebody's own pipeline in containers: deployed from an image of theirs, and tested as it runs already. */
import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { deep } from './test-support/cases.ts';
import { docker, hasEngine, labelledThings } from './test-support/engine.ts';
import { imageWith, type RunningPipeline, startContainers } from './test-support/running-pipeline.ts';
import { readTrafficOf, runHarness, temporaryDirectory } from './test-support/whole-run.ts';

const file = (name: string): string => path.resolve(import.meta.dirname, name);
const isRoot = (): boolean => process.getuid?.() === 0;
const load = '--workload registers --rate 20 --seed 71 --json';

describe.runIf(hasEngine())("somebody's own store", () => {
  const directory = temporaryDirectory();
  let image: string;
  let running: RunningPipeline | undefined;
  beforeAll(async () => {
    image = await imageWith(file('test-support/store.cjs'));
  });
  afterAll(() => {
    running?.remove();
    directory.remove();
  });

  if (deep)
    it('is deployed in containers from an image that has what it needs, with a proxy on every edge', async () => {
      const target = file('test-support/store-target.ts');
      const run = await runHarness(
        directory.path,
        `test --driver docker --docker-base ${image} --target ${target} --time 3 ${load}`,
      );
      const { verdict, summary, runDirectory } = run.report();
      expect([run.code, verdict, summary], run.stderr).toEqual([0, 'valid', expect.stringContaining('linearizable')]);
      expect(new Set(readTrafficOf(runDirectory).map(({ edge }) => edge))).toContain('store-2->store-1');
      expect(labelledThings()).toEqual([]);
    });

  it('is tested in the containers where it runs, by a target that only has to know its API', async () => {
    const follower = { PRIMARY_URL: 'http://store-1:8080' };
    const nodes = { 'store-1': {}, 'store-2': follower, 'store-3': follower };
    running = await startContainers(image, nodes, 'node', '/seamproof/store.cjs');
    const before = running.look();
    const target = file('../examples/lagging-store/target.ts');
    const attached = `test --driver docker --attach ${running.project} --target ${target}`;
    const run = await runHarness(directory.path, `${attached} --nemesis kill:targets=store-2 --time 6 ${load}`);
    const { verdict, summary, checkers } = run.report();
    expect([run.code, verdict, summary], run.stderr).toEqual([0, 'valid', expect.stringContaining('linearizable')]);
    expect(checkers['efficacy']).toMatchObject({ verdict: 'valid' });
    expect(running.look()).toEqual(before);
  });

  it.runIf(isRoot())(
    'can have faults of single links there, if its target names the port; afterwards nothing of them is left',
    async () => {
      if (running === undefined) throw new Error('the test before has started it');
      const { project, containerOf, look } = running;
      const before = look();
      const faults = 'latency:from=store-2:to=store-1,kill:targets=store-3';
      const target = file('test-support/store-with-ports-target.ts');
      const line = `test --driver docker --attach ${project} --target ${target} --nemesis ${faults} --time 8 ${load}`;
      const run = await runHarness(directory.path, line);
      const { verdict, checkers, runDirectory } = run.report();
      expect([verdict, checkers['efficacy']?.verdict], run.stderr).toEqual(['valid', 'valid']);
      expect(new Set(readTrafficOf(runDirectory).map(({ edge }) => edge))).toContain('store-2->store-1');
      expect(look()).toEqual(before);
      for (const node of ['store-1', 'store-2', 'store-3']) {
        const process = docker('inspect', '--format', '{{.State.Pid}}', containerOf(node));
        expect(
          execFileSync('nsenter', ['--target', process, '--net', 'nft', 'list', 'tables'], { encoding: 'utf8' }),
        ).not.toContain('seamproof');
      }
    },
  );
});
