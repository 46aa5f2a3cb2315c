/** Fills in the parts of an argument that the invocation left open (`null`) and the completion names. */
import { sameValue } from './canonical.ts';

/** Did the invocation leave a value, or a part of one, to the completion? */
export const isOpen = (input: unknown): boolean =>
  input === null || input === undefined || (typeof input === 'object' && Object.values(input).some(isOpen));

/**
 * The input with its open parts taken from the output. `undefined`: the output is something else, such as an
 * acknowledgement.
 */
export function fillIn(input: unknown, output: unknown): unknown {
  if (input === null || input === undefined) return isAcknowledgement(output) ? undefined : output;
  if (!Array.isArray(input)) return sameValue(input, output) ? input : fillInProperties(input, output);
  if (!Array.isArray(output) || output.length !== input.length) return undefined;
  const parts = input.map((part, at) => (output[at] === null ? part : fillIn(part, output[at])));
  return parts.includes(undefined) ? undefined : parts;
}

function fillInProperties(input: unknown, output: unknown): unknown {
  if (typeof input !== 'object' || typeof output !== 'object' || input === null || output === null) return undefined;
  const names = Object.keys(input);
  if (names.length !== Object.keys(output).length || !names.every((name) => Object.hasOwn(output, name)))
    return undefined;
  const partsOf = (value: object): unknown[] => names.map((name) => (value as Readonly<Record<string, unknown>>)[name]);
  const parts = fillIn(partsOf(input), partsOf(output));
  return Array.isArray(parts) ? Object.fromEntries(names.map((name, at) => [name, parts[at] as unknown])) : undefined;
}

export const isAcknowledgement = (output: unknown): boolean =>
  typeof output === 'boolean' || (typeof output === 'string' && output.toLowerCase() === 'ok');
