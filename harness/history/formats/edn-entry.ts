/** Reads one entry of an EDN history, which is a map. */
import { EdnError, parseEdn, plain } from './edn.ts';
import type { Form } from './form.ts';
import { maxDigits, refuseLongTimes } from './limits.ts';
import { HistoryFormatError, type RawOperation, show } from './raw-operation.ts';
import { isUsual, respell } from './spelling.ts';

/** `undefined`: the entry is discarded with `#_`. */
export function parseEdnEntry({ text, line }: Form): RawOperation | undefined {
  if (text.startsWith('#_')) {
    // `#_#_` also discards the next entry, which comes here on its own.
    if (/^#_\s*(?:#_|$)/.test(text)) throw new HistoryFormatError(line, `expected one #_ before each discarded entry, got ${show(text)}`);
    return undefined;
  }
  let form: unknown;
  try {
    form = parseEdn(text);
  } catch (error) {
    if (!(error instanceof EdnError)) throw error;
    const before = text.slice(0, error.offset).split('\n').length - 1;
    throw new HistoryFormatError(line + before, error.message);
  }
  if (!(form instanceof Map)) throw new HistoryFormatError(line, `expected an operation, that is a map, got ${show(plain(form))}`);
  if (text.length > maxDigits) refuseLongTimes(Object.fromEntries(form), line);
  const raw: Record<string, unknown> = {};
  for (const name of fields) if (form.has(name)) raw[name] = plain(form.get(name));
  // `plain` would turn a large time into a string. `OperationBuilder` needs the bigint.
  if (form.has('time')) raw['time'] = form.get('time');
  return isUsual(raw, () => form.keys()) ? raw : respell({ ...(plain(form) as object), ...raw });
}

const fields = ['index', 'process', 'type', 'f', 'value', 'error', 'node', 'key', 'output', 'result', 'ok', 'success'] as const;
