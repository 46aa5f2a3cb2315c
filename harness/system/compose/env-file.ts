/**
 * Reads `.env` and `env_file` in the dialect of compose. Libraries for dotenv files differ from it: they expand nothing
 * or also in single quotes, and take the `#` in `pass#word` for a comment.
 */
import { readStartupFile } from '../../../core/util/user-file.ts';
import { interpolate, type Values } from './variables.ts';

const entry =
  /^[ \t]*(?:export[ \t]+)?([\w.[\]-]+)[ \t]*(?:[=:][ \t]*(?:'((?:\\[\s\S]|[^'\\])*)'|"((?:\\[\s\S]|[^"\\])*)"|(.*))|$)/gm;
const escapes: Values = { n: '\n', r: '\r', t: '\t', '"': '"', '\\': '\\', $: '$$' };

export interface EnvFileOptions {
  /** Where a value names a variable, these win over those of the file. */
  readonly outer: Values;
  /** Variables of the files before this one. They are part of the result. */
  readonly earlier?: Values;
  /** Values are taken as they are written. */
  readonly isRaw?: boolean;
}

/** A file that is not there has none. */
export function readVariables(file: string, { outer, earlier = {}, isRaw = false }: EnvFileOptions): Values {
  const read = { ...earlier };
  const known = { ...earlier, ...outer };
  const text = readStartupFile(file);
  for (const [, name = '', single, double, plain] of text.matchAll(isRaw ? /^([^#=\s]+)=(.*)$/gm : entry)) {
    const expandable =
      double?.replace(/\\([\s\S])/g, (whole, character: string) => escapes[character] ?? whole) ??
      plain?.split(' #')[0]?.trimEnd();
    const literal = isRaw ? single : single?.replaceAll("\\'", "'");
    const value = expandable === undefined ? (literal ?? outer[name]) : interpolate(expandable, known);
    if (value === undefined) continue;
    read[name] = value;
    known[name] = outer[name] ?? value;
  }
  return read;
}
