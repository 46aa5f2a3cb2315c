/**
 * Looks for results and outcomes in fields that the reader doesn't use. If a name and the other entries make the
 * meaning clear, the field counts. If they only suggest it, a note or a refusal names the field.
 */

import { HistoryFormatError, show } from '../raw-operation.ts';
import { type RoleOf, roleTest } from './field-roles.ts';
import { flagSettler, noteUnused } from './flags.ts';
import { isNoRows } from './other-fields.ts';
import { isAbsent } from './outcomes.ts';
import { isObject, partsOf, type Remarked, type Remarks } from './remarks.ts';
import { isTrouble, wordIn } from './result-words.ts';
import { observing } from './spelling.ts';

const mostNamed = 5;

/** Returns the completions, with the results that were found in such fields. */
export function settleUnknownFields(remarks: Remarks): readonly Remarked[] {
  if (remarks.completions.every(({ others }) => others === undefined)) return remarks.completions;
  const roleOf = roleTest();
  const ofReads = fieldOfReads(remarks, roleOf);
  const settleFlags = flagSettler(remarks, roleOf);
  return remarks.completions.map((given) => {
    const completion = withResult(remarks, given, ofReads, roleOf);
    settleFlags(completion);
    return completion;
  });
}

interface FieldOfReads {
  readonly name: string;
  /** `clear`: it holds a written value. `unlikely`: it looks like a return code, or its name is unknown. */
  readonly isResult: 'clear' | 'likely' | 'unlikely';
}

/** The field that holds the results of reads, if no read has one in a usual field. */
function fieldOfReads(remarks: Remarks, roleOf: RoleOf): FieldOfReads | undefined {
  const isResult = (value: unknown): boolean =>
    !isAbsent(value) && (typeof value !== 'string' || wordIn(value) === undefined || remarks.written.parts.has(value));
  if (remarks.operations.some(({ type, f, value }) => type === 'ok' && observing.has(f) && isResult(value)))
    return undefined;
  const fields = remarks.completions
    .filter(({ f }) => observing.has(f))
    .flatMap(({ f, line, others = [] }) => others.map(([name, value]) => ({ f, line, name, value })));
  const named = fields.find(({ name }) => roleOf(name) === 'result');
  if (named !== undefined) {
    const { name, f, value } = named;
    const isCode = isConstant(remarks, name, value);
    if (isCode && !isWritten(remarks, value)) {
      remarks.note(
        'results',
        () => `The field ${show(name)} is the same in all operations, so it was not taken as the result of a ${f}.`,
      );
      return { name, isResult: 'unlikely' };
    }
    remarks.note('results', () => `The field ${show(name)} was taken as the result of each ${f}.`);
    return {
      name,
      isResult:
        !isCode && fields.some((one) => one.name === name && isWritten(remarks, one.value)) ? 'clear' : 'likely',
    };
  }
  const unknown = fields.filter(
    ({ name, value }) => roleOf(name) === 'unknown' && isResult(value) && !isNoRows(name, value),
  );
  const [first] = unknown;
  if (first === undefined) return undefined;
  const holdsResult = resultTest(remarks);
  const candidates = unknown.filter(({ name, value }) => holdsResult(name, value));
  const [likely] = candidates;
  if (likely !== undefined) {
    // Two readings are enough only for one field with plain values. A response or a word in it would need more.
    const isPlain = (value: unknown): boolean =>
      remarks.written.parts.has(value) || (typeof value === 'number' && value >= 0);
    const hasTwoReadings =
      remarks.written.parts.size > 0 &&
      candidates.every(({ name }) => name === likely.name) &&
      fields.every(({ name, value }) => name !== likely.name || isPlain(value));
    if (hasTwoReadings) return { name: likely.name, isResult: 'unlikely' };
    const expected = `the result of the ${likely.f} in a field "value" or "result". Rename ${show(likely.name)} if it is the result, or else remove it`;
    throw new HistoryFormatError(
      likely.line,
      expected,
      `${show(likely.value)} in that field, and no ${likely.f} with a result`,
    );
  }
  const names = [...new Set(unknown.map(({ name }) => name))].slice(0, mostNamed).map(show).join(' or ');
  remarks.note(
    'results',
    () =>
      `No ${first.f} has a result, so each counts as null. If the field ${names} holds it (line ${first.line}), rename that to "result".`,
  );
  return undefined;
}

/** True for a field such as a return code: reads and changes all have the same value in it. */
function isConstant({ completions }: Remarks, name: string, value: unknown): boolean {
  const isSame = ({ others = [] }: Remarked): boolean => others.some(([one, its]) => one === name && its === value);
  return completions.every(isSame) && completions.some(({ f }) => !observing.has(f));
}

/**
 * A field of a read is likely its result if it has a written value, and isn't just a field that all operations have.
 */
function resultTest(remarks: Remarks): (name: string, value: unknown) => boolean {
  const { completions, written } = remarks;
  const ofChanges = new Set<string>();
  for (const { f, value: argument, others = [] } of completions)
    for (const [name, value] of others)
      if (!observing.has(f) && value !== argument) ofChanges.add(`${typeof value} ${name}`);
  // If no write has a value either, they are all in such a field.
  // No operation writes the sum that a counter returns.
  const hasSums = remarks.operations.some(
    ({ f, value }) => f === 'inc' || f === 'dec' || (f === 'add' && typeof value === 'number'),
  );
  const mayBeState = (value: unknown): boolean => isWritten(remarks, value) || (hasSums && typeof value === 'number');
  return (name, value) => (ofChanges.has(`${typeof value} ${name}`) ? written.parts.size === 0 : mayBeState(value));
}

const isWritten = (remarks: Remarks, value: unknown): boolean =>
  partsOf(value).some((part) => remarks.written.parts.has(part));

/** Unless the field clearly is the result, the read may as well have found nothing. */
function takeResult(
  remarks: Remarks,
  completion: Remarked,
  { name, isResult }: FieldOfReads,
  result: unknown,
): Remarked {
  if (isResult === 'clear') remarks.correct(completion, 'ok', result);
  else {
    const [value, other] = isResult === 'likely' ? [result, null] : [null, result];
    const meanings = { atFaceValue: { type: 'ok', value: other }, cautious: 'ok', isAboutResult: true } as const;
    remarks.guess(completion, `the field ${show(name)}`, { type: 'ok', value }, meanings);
    if (isResult === 'unlikely') return completion;
  }
  return isAbsent(completion.output) ? { ...completion, output: result } : { ...completion, value: result };
}

function withResult(
  remarks: Remarks,
  completion: Remarked,
  ofReads: FieldOfReads | undefined,
  roleOf: RoleOf,
): Remarked {
  const { f, value, output, others = [] } = completion;
  const isRead = observing.has(f);
  const [name, result] =
    others.find(([one]) => (isRead && ofReads !== undefined ? one === ofReads.name : roleOf(one) === 'result')) ?? [];
  if (name === undefined) return completion;
  if (isRead && name === ofReads?.name) return takeResult(remarks, completion, ofReads, result);
  if (!isAbsent(output)) return completion;
  if (typeof result === 'string')
    return isTrouble(wordIn(result)) || wordIn(result) === 'ok' ? { ...completion, output: result } : completion;
  if (isRead) return completion;
  if (isObject(result)) return { ...completion, output: result };
  // Other results of a change add nothing that must be judged, except for a compare-and-set, which may return what it
  // found.
  if (result === false || (result === true && f === 'contains')) remarks.correct(completion, 'ok', result);
  else if (f === 'cas' && result !== true && result !== value) noteUnused(remarks, completion, name, result);
  return completion;
}
