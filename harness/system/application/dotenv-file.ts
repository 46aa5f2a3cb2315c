/** Reads one dotenv file of an application. Compose's files have a dialect of their own (`compose/env-file.ts`). */
import { parse as parseWithDotenv } from 'dotenv';
import { readStartupFile } from '../../../core/util/user-file.ts';
import { interpolate } from '../compose/variables.ts';
import type { Variables } from './process.ts';

/** The library takes quadratic time for a long run of blank lines. */
export const parse = (text: string): Record<string, string> => parseWithDotenv(text.replace(/\n\s{200,}/g, '\n'));

/**
 * Many loaders expand `${DB_USER}`, so a URL can't be understood without that. A `$` that names no variable stays, as
 * in the password `pa$sword`. `earlier`: the variables of the files that are loaded before this one.
 */
export function readDotenv(file: string, earlier: Variables = {}): Variables {
  const text = readStartupFile(file);
  const literal = new Set([...text.matchAll(/^[ \t]*(?:export )?([\w.-]+) *= *'/gm)].map(([, name]) => name));
  const read = parse(text);
  const known = { ...earlier, ...process.env };
  const expand = (reference: string, bare?: string): string =>
    bare !== undefined && !Object.hasOwn(known, bare) ? reference : interpolate(reference, known);
  for (const [name, value] of Object.entries(read)) {
    if (!literal.has(name))
      read[name] = value.replace(/(?<![\\$])\$(?:(\w+)|\{\w+(?::?[-+?](?:[^{}]|\{[^{}]*\})*)?\})/g, (all, bare) =>
        // It may require a variable that only a deployment has.
        expand(all.replace(/(\{\w+):?\?[^{}]*/g, '$1'), bare),
      );
    known[name] = process.env[name] ?? read[name];
  }
  return read;
}

/** The variables that all loaders read alike. They disagree on `$`, on escapes, and on the `#` in `pass#word`. */
export function unambiguousIn(file: string): ReadonlySet<string> {
  const text = readStartupFile(file);
  const withHashes = parse(text.replace(/(?<=\S)#/g, '\0'));
  const plain = Object.entries(parse(text)).filter(
    ([name, value]) => !/[$\\\n]/.test(value) && withHashes[name]?.replaceAll('\0', '#') === value,
  );
  return new Set(plain.map(([name]) => name));
}
