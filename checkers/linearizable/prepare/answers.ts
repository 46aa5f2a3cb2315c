/**
 * Normalises what the completion of a successful operation says. Some recorders know a value only when the operation
 * has ended, and some repeat the argument as an acknowledgement.
 */
import { fillIn, isOpen } from '../../models/fill-in.ts';
import { type Call, MISMATCH, type Model, sameValue } from '../../models/index.ts';

/** Functions whose completion may name the value that they put in place. */
export const writing: ReadonlySet<string> = new Set(['write', 'put', 'append', 'add', 'enqueue', 'push']);

/** Takes a successful operation as it was recorded, and returns what it means. */
export function readAnswer(call: Call): Call {
  const { f, input, output } = call;
  if (f === 'cas') return readCas(call);
  if (f === 'read' || output === null || output === undefined) return call;
  if (isOpen(input) && writing.has(f)) {
    const filled = fillIn(input, output);
    return filled === undefined ? call : { ...call, input: filled, output: null };
  }
  // A log may answer with an offset. A repeated argument is none.
  return f === 'append' && sameValue(input, output) ? { ...call, output: null } : call;
}

/**
 * Does a compare-and-set answer that it found another value than the expected one? Some recorders keep the whole
 * response: `{"success": false}`, or `[false, 1]` with the value that it found.
 */
export function isRefusal(input: unknown, output: unknown): boolean {
  if (typeof output !== 'object' || output === null)
    return (
      output === false || output === 'false' || (isFailure(output) && !(Array.isArray(input) && input.includes(output)))
    );
  // Most answers repeat the pair of the invocation. This spares them two copies.
  if (Array.isArray(output) && !output.includes(false)) return false;
  const truths = Object.values(output).filter((part) => typeof part === 'boolean');
  // Otherwise this may be a value of the register.
  const hasTruths =
    Array.isArray(input) &&
    input.some((part) => typeof part === 'boolean' || (typeof part === 'object' && part !== null));
  return truths.length === 1 && truths[0] === false && !hasTruths;
}

/**
 * Does a compare-and-set leave a part of its pair to the completion? An expected value of `null` alone is not open: it
 * expects an empty register.
 */
export function isOpenCas(input: unknown): boolean {
  if (!Array.isArray(input)) return input === null || input === undefined;
  return isOpen(input[1]) || (input[0] !== null && isOpen(input[0]));
}

/**
 * The pair of an open compare-and-set, as its completion names it. `undefined`: it is not open, or the completion says
 * something else.
 */
export function filledCas(input: unknown, output: unknown): unknown {
  return Array.isArray(output) && output.length === 2 && isOpenCas(input) ? fillIn(input, output) : undefined;
}

function readCas(call: Call): Call {
  if (isRefusal(call.input, call.output)) return { ...call, output: MISMATCH };
  const filled = filledCas(call.input, call.output);
  return filled === undefined ? call : { ...call, input: filled, output: null };
}

const isFailure = (output: unknown): boolean => output === 'fail' || output === 'failed';

const successNames = /^(?:ok|success|succeeded|applied|acquired|released|reserved|committed)$/i;

/**
 * Is the answer `false`, `fail`, or a response such as `{"success": false}`? Then the operation may not have happened.
 */
export function isDenial(output: unknown): boolean {
  if (typeof output !== 'object' || output === null) return output === false || output === 'false' || isFailure(output);
  return (
    !Array.isArray(output) && Object.entries(output).some(([name, part]) => part === false && successNames.test(name))
  );
}

/** Functions that never change the state. `false` is a possible result of theirs, not a refusal. */
export const observing: ReadonlySet<string> = new Set(['read', 'get', 'contains']);

/** Could this result have been wrong? Only such operations are evidence. */
export function provesSomething<S>(model: Model<S>, call: Call): boolean {
  return !(model.alwaysFits?.(call) ?? model.nature?.(call) === 'overwrite');
}
