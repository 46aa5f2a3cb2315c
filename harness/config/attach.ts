/** `--attach` tests nodes that are already running, so settings about starting nodes are rejected. */
import type { SettingKey, SettingValues } from './settings.ts';
import { UsageError } from './usage-error.ts';

/**
 * Settings that only matter if the harness starts the nodes. Others, such as `--replicas`, also describe a running
 * target.
 */
const settingsForStarting = [
  'bug',
  'targetOption',
  'network',
  'basePort',
  'dockerBase',
  'nodeMemoryMb',
  'nodeCpus',
] as const satisfies readonly SettingKey[];

export function resolveAttach(
  values: SettingValues,
  driver: string,
  originOf: (key: SettingKey) => string,
): string | undefined {
  const { attach } = values;
  if (attach === undefined) return undefined;
  if (driver !== 'docker') {
    throw new UsageError({
      code: 'conflicting-settings',
      happened: `${originOf('attach')} works only with containers, but the driver is ${driver}`,
      expected: 'the driver docker',
      advice: '--driver docker',
    });
  }
  const conflicting = settingsForStarting.find((key) => values[key] !== undefined);
  if (conflicting === undefined) return attach;
  throw new UsageError({
    code: 'conflicting-settings',
    happened: `${originOf('attach')} tests nodes that are already running, but ${originOf(conflicting)} is only for nodes that the harness starts`,
    expected: 'only one of the two',
    advice: `leave out ${originOf('attach')} if the harness should start the nodes`,
  });
}
