/**
 * Settings such as `--replicas` and `--lease` describe the target. Not every target uses all of them. A setting that
 * the target doesn't use is rejected, because the run would test a different configuration than the user wanted.
 */
import { flagOf } from './setting-names.ts';
import type { SettingKey, SettingValues } from './settings.ts';
import { UsageError } from './usage-error.ts';

/** The settings that have an effect only if a target passes them to its nodes. */
export const pipelineSettings = [
  'replicas',
  'readQuorum',
  'writeQuorum',
  'lease',
  'inventoryConsistency',
] as const satisfies readonly SettingKey[];

/** A setting that a target can name in its `settings`. */
export type PipelineSetting = (typeof pipelineSettings)[number];

/**
 * Throws a `UsageError` if such a setting is given and the target doesn't use it. `used` are the settings that the
 * target uses.
 */
export function refuseUnusedSettings(
  values: SettingValues,
  used: readonly PipelineSetting[],
  originOf: (key: SettingKey) => string,
): void {
  const unused = pipelineSettings.find((key) => values[key] !== undefined && !used.includes(key));
  if (unused === undefined) return;
  throw new UsageError({
    code: 'conflicting-settings',
    happened: `${originOf(unused)} has no effect on the target that ${originOf('target')} names`,
    expected:
      used.length === 0
        ? 'only settings that the target uses'
        : `only settings that the target uses: ${used.map(flagOf).join(', ')}`,
    advice: `leave it out; or, if the target's \`nodes\` or \`start\` use it, add settings: ['${unused}'] to the target's file`,
  });
}
