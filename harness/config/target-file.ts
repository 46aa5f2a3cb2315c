/**
 * `--target` takes a path, such as `./target.ts`, for a user's own target, or the name of a target that comes with the
 * package.
 */
import path from 'node:path';
import { type ConfigSources, readSettings } from './sources.ts';

/** Is this value of `--target` a path, rather than the name of a built-in target? */
export function isTargetFile(target: string): boolean {
  return /[/\\]|\.[cm]?[jt]s$/.test(target);
}

/** A name for people: `shop` for `./shop.ts`, and for `/srv/shop/target.ts`, because many have a file of that name. */
export function targetName(target: string): string {
  const name = path.basename(target).replace(/\.[cm]?[jt]s$/, '');
  const folder = path.basename(path.dirname(target));
  return name === 'target' && /^[^.]/.test(folder) ? folder : name;
}

/** Returns the path as it was given, or `undefined` if the target is given by name. */
export function targetFileIn(sources: ConfigSources): string | undefined {
  const { target } = readSettings(sources).values;
  return target !== undefined && isTargetFile(target) ? target : undefined;
}

/** The files of the setting `use`, as they were given. */
export function definitionFilesIn(sources: ConfigSources): readonly string[] | undefined {
  return readSettings(sources).values.use;
}
