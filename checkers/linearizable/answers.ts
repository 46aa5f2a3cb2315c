/**
 * What the completion of a successful operation says. Some recorders know a value only when the operation has ended, and some repeat the
 * argument as an acknowledgement.
 */
import { type Call, MISMATCH, type Model, sameValue } from '../models/index.ts';

/** Functions whose completion may name the value that they put in place. */
export const writing: ReadonlySet<string> = new Set(['write', 'put', 'append', 'add', 'enqueue', 'push']);

/** Takes a successful operation as it was recorded, and returns what it means. */
export function readAnswer(call: Call): Call {
  const { f, input, output } = call;
  if (f === 'cas') return isRefusal(input, output) ? { ...call, output: MISMATCH } : call;
  if (f === 'read' || output === null || output === undefined || !writing.has(f)) return call;
  if (isOpen(input)) {
    const filled = fillIn(input, output);
    return filled === undefined ? call : { ...call, input: filled, output: null };
  }
  // A log may answer with an offset. A repeated argument is none.
  return f === 'append' && sameValue(input, output) ? { ...call, output: null } : call;
}

/**
 * Does a compare-and-set answer that it found another value than the expected one? Some recorders keep the whole response: `{"success": false}`, or
 * `[false, 1]` with the value that it found.
 */
export function isRefusal(input: unknown, output: unknown): boolean {
  if (typeof output !== 'object' || output === null) return output === false || output === 'false';
  // Most answers repeat the pair of the invocation. This spares them two copies.
  if (Array.isArray(output) && !output.includes(false)) return false;
  const truths = Object.values(output).filter((part) => typeof part === 'boolean');
  // Otherwise this may be a value of the register.
  const hasTruths = Array.isArray(input) && input.some((part) => typeof part === 'boolean' || (typeof part === 'object' && part !== null));
  return truths.length === 1 && truths[0] === false && !hasTruths;
}

/** Did the invocation leave a value, or a part of one, to the completion? */
export const isOpen = (input: unknown): boolean =>
  input === null || input === undefined || (typeof input === 'object' && Object.values(input).some(isOpen));

/** The input with its open parts taken from the output. `undefined`: the output is something else, such as an acknowledgement. */
function fillIn(input: unknown, output: unknown): unknown {
  if (input === null || input === undefined) return isAcknowledgement(output) ? undefined : output;
  if (!Array.isArray(input)) return sameValue(input, output) ? input : fillInMembers(input, output);
  if (!Array.isArray(output) || output.length !== input.length) return undefined;
  const parts = input.map((part, at) => (output[at] === null ? part : fillIn(part, output[at])));
  return parts.includes(undefined) ? undefined : parts;
}

function fillInMembers(input: unknown, output: unknown): unknown {
  if (typeof input !== 'object' || typeof output !== 'object' || input === null || output === null) return undefined;
  const names = Object.keys(input);
  if (names.length !== Object.keys(output).length || !names.every((name) => Object.hasOwn(output, name))) return undefined;
  const partsOf = (value: object): unknown[] => names.map((name) => (value as Readonly<Record<string, unknown>>)[name]);
  const parts = fillIn(partsOf(input), partsOf(output));
  return Array.isArray(parts) ? Object.fromEntries(names.map((name, at) => [name, parts[at] as unknown])) : undefined;
}

export const isAcknowledgement = (output: unknown): boolean =>
  typeof output === 'boolean' || (typeof output === 'string' && output.toLowerCase() === 'ok');

/** Could this result have been wrong? Only such operations are evidence. */
export function provesSomething<S>(model: Model<S>, call: Call): boolean {
  return !(model.alwaysFits?.(call) ?? model.nature?.(call) === 'overwrite');
}
