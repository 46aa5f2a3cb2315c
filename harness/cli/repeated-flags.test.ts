import { expect, it } from 'vitest';
import { commandFor } from '../commands/explore/index.ts';
import { flagOf, partsOf, replayCommand, resolvedConfigSchema } from '../config/index.ts';
import { resolveForTest } from '../config/test-support/index.ts';
import { registry } from '../registry.ts';
import type { RegistryContext } from './command.ts';
import { testCommand } from './commands/test.ts';
import { exploreSettingsOf } from './explore/settings.ts';
import { loadKnown } from './known.ts';
import { testConfigOf } from './system/options.ts';

const context = { registry, known: await loadKnown(), environment: {}, workingDirectory: import.meta.dirname };
const again = {
  test: async (flags: object, given: RegistryContext) =>
    replayCommand(await testConfigOf({ ...flags }, given), registry.nemeses),
  explore: async (flags: object, given: RegistryContext) => {
    const { config, options } = await exploreSettingsOf({ ...flags }, given);
    return commandFor(config, options);
  },
};

it.each(['test', 'explore'] as const)('`%s` is run again with the flags that were given', async (command) => {
  const flags = { driver: 'local', replicas: '3', lanes: '1', 'allow-unknown': true, quiet: true };
  const wordsOf = async (given: object, environment = {}) =>
    (await again[command](given, { ...context, environment } as RegistryContext)).split(/ (?=--)/);
  const kept = ['--driver local', '--replicas 3', '--lanes 1', '--allow-unknown'];
  expect(await wordsOf(flags)).toEqual(expect.arrayContaining(kept));
  expect(await wordsOf(flags)).not.toContain('--quiet');
  expect(await wordsOf({}, { SEAMPROOF_DRIVER: 'local' })).toContain('--driver local');
  expect((await wordsOf({})).filter((words) => kept.includes(words))).toEqual([]);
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
