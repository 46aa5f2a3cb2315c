/** One small plan in two shards, on a service whose tables come from `--prepare`. */
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { startHarness } from '../test-support/whole-run.ts';
import { projectOf } from './support/project.ts';

it.runIf(hasOwnNetworksAnd('psql', 'curl'))('the merged shards of a plan are valid, and one alone is not', async () => {
  const project = await projectOf('base');
  const stack = readFileSync(project.file('compose.yaml'), 'utf8').replace(/volumes: .*/, 'ports: ["25432:5432"]');
  writeFileSync(project.file('chosen.yaml'), stack);
  writeFileSync(project.file('.env'), 'COMPOSE_FILE=chosen.yaml\n');
  const prepare = 'psql postgres://app:secret@localhost:25432/app -v ON_ERROR_STOP=1 -f schema.sql';
  const flags = ['--nemesis', 'lost-response,lost-request', '--prepare', prepare, '--json'];
  const shards = await Promise.all(
    ['1/2', '2/2'].map((shard) =>
      project.test({ command: 'sh journey.sh', horizon: '1s', more: [...flags, '--shard', shard] }),
    ),
  );
  for (const { code, stderr } of shards)
    expect([code, stderr]).toEqual([0, expect.stringContaining('from chosen.yaml')]);

  const directories = shards.map(({ stdout }) => JSON.parse(stdout).runDirectory);
  const merged = (some: string[]) =>
    startHarness(project.file('.'), ['report', ...some, '--reporter', 'json']).finished;
  const whole = await merged(directories);
  expect(whole.code, whole.stdout).toBe(0);
  const [first, second] = shards.map(({ stdout }) => JSON.parse(stdout).coverage.hit);
  expect(Math.min(first, second)).toBeGreaterThan(0);
  expect(JSON.parse(whole.stdout).coverage).toMatchObject({ hit: first + second, planned: first + second });
  expect((await merged(directories.slice(1))).code).toBe(2);
});
