/** The files that `include` and `extends` name. Compose reads them, and would take minutes for a huge one. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { readUserFile, refuseTooLarge } from '../../../core/util/user-file.ts';
import { explained } from './explained.ts';
import { isMapping, parseFile } from './merge.ts';
import { interpolate, type Values } from './variables.ts';

const at = (value: unknown, key: string): unknown => (isMapping(value) ? value[key] : undefined);

/** A name, a mapping with a `path`, or a list of these. */
function namesIn(value: unknown): readonly string[] {
  if (Array.isArray(value)) return value.flatMap(namesIn);
  return isMapping(value) ? namesIn(value['path']) : typeof value === 'string' ? [value] : [];
}

function servicesOf(file: unknown): readonly unknown[] {
  const services = at(file, 'services');
  return isMapping(services) ? Object.values(services) : [];
}

export const refersToOthers = (file: unknown): boolean =>
  at(file, 'include') !== undefined || servicesOf(file).some((service) => at(service, 'extends') !== undefined);

/**
 * Throws if one of them, or a file that it names in turn, is beyond its limit. Compose reports those that are missing.
 */
export function checkReferred(parsed: unknown, directory: string, values: Values, seen = new Set<string>()): void {
  const pathsOf = (named: unknown): readonly string[] =>
    // Compose may have a required variable from an env file of the `include`.
    namesIn(named).map((name) => path.resolve(directory, interpolate(name.replace(/(\$\{\w+:?)\?/g, '$1-'), values)));
  const [included, services] = [[at(parsed, 'include')].flat(), servicesOf(parsed)];
  for (const file of pathsOf([...included, ...services].map((one) => at(one, 'env_file'))))
    refuseTooLarge(file, 'startup');
  for (const file of pathsOf([included, services.map((one) => at(at(one, 'extends'), 'file'))])) {
    if (seen.has(file) || !existsSync(file)) continue;
    seen.add(file);
    const inner = explained([file], () => parseFile(readUserFile(file, 'yaml')));
    checkReferred(inner, path.dirname(file), values, seen);
  }
}
