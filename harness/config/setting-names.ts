/** The name of a setting on the command line and in the environment. */
import type { SettingKey } from './settings.ts';

/** `readQuorum` → `read-quorum`. */
export function flagOf(key: string): string {
  return key.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}

const environmentPrefix = 'SEAMPROOF_';

/** `readQuorum` → `SEAMPROOF_READ_QUORUM`. */
export function environmentNameOf(key: SettingKey): string {
  return environmentPrefix + flagOf(key).replaceAll('-', '_').toUpperCase();
}

/**
 * Variables with the prefix that aren't settings: the path of the configuration file, the ID of a run, and a directory
 * for tests.
 */
const reservedEnvironmentNames: readonly string[] = [
  'SEAMPROOF_CONFIG',
  'SEAMPROOF_RUN_ID',
  'SEAMPROOF_OWN_NETWORKS',
  'SEAMPROOF_CORRECTED',
  'SEAMPROOF_BEGAN_AT',
  'SEAMPROOF_CORPORA',
];

/** Returns the names of all variables with the prefix, except the reserved ones. Each should be a setting. */
export function settingVariablesIn(environment: Readonly<Record<string, string | undefined>>): readonly string[] {
  return Object.keys(environment).filter(
    (name) => name.startsWith(environmentPrefix) && !reservedEnvironmentNames.includes(name),
  );
}
