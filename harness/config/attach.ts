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
  if (driver === 'kubernetes' && !/^[a-z\d](?:[a-z\d-]{0,61}[a-z\d])?$/.test(attach ?? ''))
    throw new UsageError({
      code: attach === undefined ? 'conflicting-settings' : 'invalid-value',
      happened: attach === undefined ? 'the driver kubernetes deploys nothing' : `${originOf('attach')} is ${attach}`,
      expected: 'the name of the namespace in which the system runs',
      advice: '--attach my-namespace',
    });
  if (attach === undefined) return undefined;
  if (driver !== 'docker' && driver !== 'kubernetes') {
    throw new UsageError({
      code: 'conflicting-settings',
      happened: `${originOf('attach')} works only with containers, but the driver is ${driver}`,
      expected: 'the driver docker or kubernetes',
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
