/** Reads JSON that anyone may have sent. */

export type JsonObject = Readonly<Record<string, unknown>>;

export const isObject = (value: unknown): value is JsonObject =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** `undefined`: it is no JSON. */
export function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** A name in GraphQL's grammar, short enough to be shown. */
export const isName = (value: unknown): value is string =>
  typeof value === 'string' && /^[_A-Za-z]\w{0,99}$/.test(value);
