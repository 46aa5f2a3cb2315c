import { fileURLToPath } from 'node:url';
import { ofLoad, type UserConfig } from '../../config/index.ts';
import { ofCommand, type RunOptions, type StartOptions } from './types.ts';

/** The harness checks the values, as it does for flags. */
export function settingsOf(caller: string, options: RunOptions, without: readonly string[] = []): UserConfig {
  if (typeof options !== 'object')
    throw new TypeError(`${caller}: expected settings, such as { target: './target.ts' }`);
  const { target, ...rest } = options;
  const useless = [...ofCommand, ...without].find((key) => key in rest);
  if (useless !== undefined)
    throw new TypeError(`${caller}: the setting ${useless} would have no effect; leave it out`);
  if (target === undefined) return rest;
  if (target instanceof URL) return { ...rest, target: fileURLToPath(target) };
  if (typeof target === 'string') return { ...rest, target };
  throw new TypeError(
    `${caller}: expected the file of the target, such as './target.ts', since another process loads it`,
  );
}

export const settingsToStart = (caller: string, target: string | URL, options: StartOptions): UserConfig =>
  settingsOf(caller, { ...options, target }, ofLoad);
