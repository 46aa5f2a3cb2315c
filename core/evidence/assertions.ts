/**
 * Assertions that nodes and clients print, one JSON object a line:
 * `{"assert":"always","that":"stock is never negative","holds":false}`. Programs in any language can print them.
 */
import type { LogRecord } from './logs.ts';

export const assertionEvents = { always: 'assert.always', sometimes: 'assert.sometimes' } as const;

export interface AssertionFields {
  /** What must hold, or must happen. */
  readonly that: string;
  readonly holds: boolean;
  readonly details?: unknown;
}

/** More lines that say the same tell nothing new. */
const keptOfEach = 20;

/** Reads the assertions of one log. It returns the first one that holds of each, and the first few that don't. */
export function assertionReader(node: string): (line: string) => LogRecord | undefined {
  const seen = new Map<string, number>();
  return (line) => {
    if (!line.includes('"assert"')) return undefined;
    const read = fieldsOf(line);
    if (read === undefined) return undefined;
    const { event, ...fields } = read;
    const name = JSON.stringify([event, fields.that, fields.holds]);
    const before = seen.get(name) ?? 0;
    seen.set(name, before + 1);
    return before < (fields.holds ? 1 : keptOfEach) ? { node, event, fields: { ...fields }, line } : undefined;
  };
}

function fieldsOf(line: string): (AssertionFields & { readonly event: string }) | undefined {
  try {
    // Programs often print a time or a level before the object.
    const read = JSON.parse(line.slice(line.indexOf('{'))) as Readonly<Record<string, unknown>>;
    const { assert, that, holds = true, details } = read;
    if ((assert !== 'always' && assert !== 'sometimes') || typeof that !== 'string' || typeof holds !== 'boolean')
      return undefined;
    return { event: assertionEvents[assert], that, holds, ...(details === undefined ? {} : { details }) };
  } catch {
    return undefined;
  }
}
