/** The micro-operations of a `txn`, and what its completion adds to those of its invocation. */
import { canonical, sameValue } from './canonical.ts';
import { fillIn, isAcknowledgement, isOpen } from './fill-in.ts';

export type MicroOperation = readonly ['read' | 'r' | 'write' | 'w', unknown, unknown];

export const isWrite = (f: MicroOperation[0]): boolean => f === 'write' || f === 'w';
export const nameOf = (register: unknown): string => (typeof register === 'string' ? register : canonical(register));
const isNothing = (value: unknown): boolean => value === null || value === undefined;

function isMicroOperation(value: unknown): value is MicroOperation {
  return Array.isArray(value) && value.length === 3 && (value[0] === 'r' || value[0] === 'read' || isWrite(value[0]));
}

export const isTransaction = (value: unknown): value is readonly MicroOperation[] =>
  Array.isArray(value) && value.every(isMicroOperation);

/** The usual completion: it lists the same micro-operations as the invocation, and its writes have the same values. */
export function repeatsWrites(input: unknown, output: unknown): boolean {
  if (!Array.isArray(input) || !Array.isArray(output) || input.length !== output.length) return false;
  for (let at = 0; at < input.length; at++) {
    const asked: unknown = input[at];
    const answer: unknown = output[at];
    if (!Array.isArray(asked) || !Array.isArray(answer) || asked[0] !== answer[0] || asked[1] !== answer[1])
      return false;
    if (asked[2] !== answer[2] && isWrite(asked[0])) return false;
  }
  return true;
}

/** Does the invocation leave the value of a write, or all micro-operations, to the completion? */
export const isOpenTransaction = (input: unknown): boolean =>
  isNothing(input) ||
  (Array.isArray(input) && input.some((one) => Array.isArray(one) && isWrite(one[0]) && isOpen(one[2])));

/**
 * What a successful transaction did: the micro-operations of its invocation, filled in from its completion. A read
 * without an answer is left out. `undefined`: the completion doesn't fit the invocation.
 */
export function completedTransaction(input: unknown, output: unknown): readonly MicroOperation[] | undefined {
  if (isNothing(input) || repeatsWrites(input, output)) return isTransaction(output) ? output : undefined;
  if (!isTransaction(input)) return undefined;
  if (isTransaction(output) && onlyAddsReads(input, output)) return output;
  return answersTo(input, output)?.flatMap((answer, at): MicroOperation[] => {
    const asked = input[at] as MicroOperation;
    const [f, register, value] = asked;
    if (answer === undefined) return isWrite(f) || !isNothing(value) ? [asked] : [];
    return [isWrite(f) ? [f, register, fillIn(value, answer[2]) ?? value] : answer];
  });
}

/**
 * True if the completion has the invocation in it, in its order, and further reads. A client may read a register before
 * it writes it.
 */
function onlyAddsReads(input: readonly MicroOperation[], output: readonly MicroOperation[]): boolean {
  let matched = 0;
  for (const answer of output) {
    const asked = input[matched];
    if (
      asked !== undefined &&
      accessOf(asked) === accessOf(answer) &&
      (!isWrite(asked[0]) || sameValue(asked[2], answer[2]))
    )
      matched++;
    else if (isWrite(answer[0])) return false;
  }
  return matched === input.length && output.length > input.length;
}

/**
 * The invocation with the values that the completion names for its writes. `undefined`: it names no value that
 * contradicts the invocation.
 */
export function withAnsweredWrites(input: unknown, output: unknown): readonly MicroOperation[] | undefined {
  if (repeatsWrites(input, output) || !isTransaction(input)) return undefined;
  const answered = answersTo(input, output)?.map((answer, at): MicroOperation => {
    const asked = input[at] as MicroOperation;
    const [f, register, value] = asked;
    const named = answer?.[2];
    const confirms = isNothing(named) || (isAcknowledgement(named) && named !== false && typeof value !== 'boolean');
    return !isWrite(f) || confirms || sameValue(value, named) || fillIn(value, named) !== undefined
      ? asked
      : [f, register, named];
  });
  return answered?.some((one, at) => one !== input[at]) === true ? answered : undefined;
}

const accessOf = ([f, register]: MicroOperation): string => `${isWrite(f) ? 'w' : 'r'}${nameOf(register)}`;

/**
 * Micro-operation of the invocation → the one of the completion that answers it. A completion may leave some out. But
 * if it has only one of two reads of a register, nothing tells which. Then the result is `undefined`, as for a
 * micro-operation that was never invoked.
 */
function answersTo(
  input: readonly MicroOperation[],
  output: unknown,
): readonly (MicroOperation | undefined)[] | undefined {
  if (!isTransaction(output)) {
    // Any other value may hold the results of the reads in an unknown form.
    const confirms = isNothing(output) || isAcknowledgement(output) || input.every(([f]) => isWrite(f));
    return confirms && !Array.isArray(output) ? input.map(() => undefined) : undefined;
  }
  const unused = new Map<string, MicroOperation[]>();
  for (const answer of output.toReversed()) {
    const others = unused.get(accessOf(answer));
    if (others === undefined) unused.set(accessOf(answer), [answer]);
    else others.push(answer);
  }
  const answers = input.map((asked) => unused.get(accessOf(asked))?.pop());
  const isPartial = input.some((asked, at) => answers[at] === undefined && unused.has(accessOf(asked)));
  return isPartial || [...unused.values()].some((left) => left.length > 0) ? undefined : answers;
}
