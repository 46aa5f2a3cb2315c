/** Reads one entry of an EDN history, which is a map. */
import { EdnError, parseEdn, plain } from './edn.ts';
import type { Form } from './form.ts';
import { withOthers } from './infer/other-fields.ts';
import { isUsual, respell } from './infer/spelling.ts';
import { maxDigits, refuseLongTimes } from './limits.ts';
import { HistoryFormatError, type RawOperation, show } from './raw-operation.ts';

/** `undefined`: the entry is discarded with `#_`. */
export function parseEdnEntry({ text, line }: Form): RawOperation | undefined {
  if (text.startsWith('#_')) {
    // `#_#_` also discards the next entry, which comes here on its own.
    if (/^#_\s*(?:#_|$)/.test(text))
      throw new HistoryFormatError(line, 'one #_ before each discarded entry', show(text));
    return undefined;
  }
  let form: unknown;
  try {
    form = parseEdn(text);
  } catch (error) {
    if (!(error instanceof EdnError)) throw error;
    const before = text.slice(0, error.offset).split('\n').length - 1;
    throw new HistoryFormatError(line + before, error.got === undefined ? error.message : error.expected, error.got);
  }
  if (!(form instanceof Map)) throw new HistoryFormatError(line, 'an operation, that is a map', show(plain(form)));
  if (text.length > maxDigits) refuseLongTimes(Object.fromEntries(form), line);
  const raw: Record<string, unknown> = {};
  for (const name of fields) if (form.has(name)) raw[name] = plain(form.get(name));
  // `plain` would turn a large time into a string. `OperationBuilder` needs the bigint.
  if (form.has('time')) raw['time'] = withAllDigits(form.get('time'), text);
  const names = (): Iterable<unknown> => form.keys();
  const isPlain = isUsual(raw, names);
  return withOthers(isPlain ? raw : respell({ ...(plain(form) as object), ...raw }), !isPlain, names, (name) =>
    plain(form.get(name)),
  );
}

/**
 * Seconds since 1970 with nanoseconds have more digits than a double. Rounding would make different times equal, so
 * they stay text.
 */
function withAllDigits(time: unknown, entry: string): unknown {
  if (typeof time !== 'number' || time < 1e8) return time;
  const [, digits] = /:time[\s,]+(\d{9,1000}\.\d{7,1000})M?[\s,}]/.exec(entry) ?? [];
  return Number(digits) === time ? digits : time;
}

const fields = [
  'index',
  'process',
  'type',
  'f',
  'value',
  'error',
  'node',
  'key',
  'output',
  'result',
  'ok',
  'success',
] as const;
