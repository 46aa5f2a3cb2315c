import { expect, it } from 'vitest';
import { flagOf, partsOf, replayCommand, resolvedConfigSchema } from '../config/index.ts';
import { resolveForTest } from '../config/test-support/index.ts';
import { registry } from '../registry.ts';
import type { RegistryContext } from './command.ts';
import { testCommand } from './commands/test.ts';
import { loadKnown } from './known.ts';
import { testConfigOf } from './system/options.ts';

const context = { registry, known: await loadKnown(), environment: {}, workingDirectory: import.meta.dirname };
const again = async (flags: object, given = context as RegistryContext) =>
  replayCommand(await testConfigOf({ ...flags }, given), registry.nemeses);

it.each(['none', 'explore'])('the plan %s is run again with the flags that were given', async (nemesis) => {
  const flags = { driver: 'local', replicas: '3', lanes: '1', 'allow-unknown': true, quiet: true };
  const wordsOf = async (given: object, environment = {}) =>
    (await again({ ...given, nemesis }, { ...context, environment } as RegistryContext)).split(/ (?=--)/);
  const kept = ['--driver local', '--replicas 3', '--lanes 1', '--allow-unknown'];
  expect(await wordsOf(flags)).toEqual(expect.arrayContaining(kept));
  expect(await wordsOf(flags)).not.toContain('--quiet');
  expect(await wordsOf({}, { SEAMPROOF_DRIVER: 'local' })).toContain('--driver local');
  expect((await wordsOf({})).filter((words) => kept.includes(words))).toEqual([]);
});

it('leaves the settings of a load out of an exploration, but refuses them as flags', async () => {
  const environment = { SEAMPROOF_THRESHOLDS: 'x:p(99)<1', SEAMPROOF_WORKLOAD: 'registers', SEAMPROOF_HORIZON: '2s' };
  expect(await again({ nemesis: 'explore' }, { ...context, environment } as never)).toBe(
    'npx harness explore --horizon 2s',
  );
  expect(await again({ nemesis: 'explore', workload: 'orders' })).toBe('npx harness explore --workload orders');
  await expect(again({ nemesis: 'explore', thresholds: 'x:p(99)<1' })).rejects.toThrow('--thresholds needs a load');
  await expect(again({ nemesis: 'explore,kill' })).rejects.toThrow('explore is a whole plan');
});

it('repeats each field of a configuration as a flag that exists', () => {
  const fields = Object.keys(resolvedConfigSchema.unwrap().shape).map((field) => [
    field,
    field.endsWith('Ms') ? 1 : [],
  ]);
  const config = { ...Object.fromEntries(fields), ...resolveForTest({ flags: { driver: 'ssh', nodes: 'a.example' } }) };
  const flags = partsOf(config, []).map(([key]) => flagOf(key));
  expect(testCommand.flags.map(({ name }) => name)).toEqual(expect.arrayContaining(flags));
});
