/**
 * Looks for results and outcomes in fields that the reader doesn't use. If a name and the other entries make the meaning clear, the field counts.
 * If they only suggest it, a note or a refusal names the field.
 */
import { wordsOf } from './other-fields.ts';
import { isAbsent, truthOf } from './outcomes.ts';
import { HistoryFormatError, show } from './raw-operation.ts';
import { isObject, type Remarked, type Remarks } from './remarks.ts';
import { isBadNews, isTrouble, wordIn } from './result-words.ts';
import { observing } from './spelling.ts';
import { isOfOtherFunction, passOver, unusedBy } from './unused-flags.ts';

/** These names aren't always the result: `ret` may be a return code, and `res` a resource. */
const resultNames = /^(?:ret|retval|out|res|resp|response|reply|answer|got|observed|(?:return|returned|read|result|output) ?val(?:ue)?)$/;
/** If such a field is false, the system answered no. */
const effectNames = /^(?:(?:is|was) )?(?:applied|acquired|granted|released|reserved|written|stored|succeeded|successful)$/;
const swapNames = /^(?:(?:is|was) )?(?:swapped|exchanged|matched|cas (?:ok|success|succeeded))$/;
/** If such a field is false, the client doesn't know of an effect. */
const confirmedNames = /^(?:(?:is|was) )?(?:ack|acked|acknowledged|confirmed|committed)$/;
/** The same if such a field is true. */
const failureNames =
  /^(?:(?:is|was|has) )?(?:fail|failed|failure|error|errored|aborted|rejected|crashed|timed ?out|indeterminate|unknown)$/;
const codeNames = /\b(?:code|status|rc|errno)$/;

type Role = 'result' | 'effect' | 'swap' | 'confirmed' | 'failure' | 'code' | 'unknown';

const roles: readonly (readonly [Role, RegExp])[] = [
  ['result', resultNames],
  ['effect', effectNames],
  ['swap', swapNames],
  ['confirmed', confirmedNames],
  ['failure', failureNames],
  ['code', codeNames],
];

type RoleOf = (name: string) => Role;

/** Returns the completions, with the results that were found in such fields. */
export function settleUnknownFields(remarks: Remarks): readonly Remarked[] {
  if (remarks.completions.every(({ others }) => others === undefined)) return remarks.completions;
  const known = new Map<string, Role>();
  const roleOf: RoleOf = (name) => {
    if (!known.has(name)) known.set(name, roles.find(([, names]) => names.test(wordsOf(name)))?.[0] ?? 'unknown');
    return known.get(name) as Role;
  };
  const ofReads = fieldOfReads(remarks, roleOf);
  const isUnused = unusedTest(remarks);
  return remarks.completions.map((given) => {
    const completion = withResult(remarks, given, ofReads, roleOf);
    for (const [name, value] of given.others ?? []) settleFlag(remarks, completion, name, value, roleOf(name), isUnused);
    return completion;
  });
}

type IsUnused = (name: string, f: string) => boolean;

function unusedTest({ completions }: Remarks): IsUnused {
  const tests = new Map<string, (f: string) => boolean>();
  return (name, f) => {
    const test = tests.get(name) ?? unusedBy(completions, ({ others }) => truthOf(others?.find(([one]) => one === name)?.[1]));
    tests.set(name, test);
    return test(f);
  };
}

interface FieldOfReads {
  readonly name: string;
  /** `clear`: it holds a written value. `unlikely`: it looks like a return code. */
  readonly isResult: 'clear' | 'likely' | 'unlikely';
}

/** The field that holds the results of reads, if no read has one in a usual field. */
function fieldOfReads(remarks: Remarks, roleOf: RoleOf): FieldOfReads | undefined {
  const isResult = (value: unknown): boolean =>
    !isAbsent(value) && (typeof value !== 'string' || wordIn(value) === undefined || remarks.written.parts.has(value));
  if (remarks.operations.some(({ type, f, value }) => type === 'ok' && observing.has(f) && isResult(value))) return undefined;
  const fields = remarks.completions
    .filter(({ f }) => observing.has(f))
    .flatMap(({ f, line, others = [] }) => others.map(([name, value]) => ({ f, line, name, value })));
  const named = fields.find(({ name }) => roleOf(name) === 'result');
  if (named !== undefined) {
    const { name, f, value } = named;
    const isCode = isConstant(remarks, name, value);
    if (isCode && !isWritten(remarks, value)) {
      remarks.note('results', () => `The field ${show(name)} is the same in all operations, so it was not taken as the result of a ${f}.`);
      return { name, isResult: 'unlikely' };
    }
    remarks.note('results', () => `The field ${show(name)} was taken as the result of each ${f}.`);
    return { name, isResult: !isCode && fields.some((one) => one.name === name && isWritten(remarks, one.value)) ? 'clear' : 'likely' };
  }
  const unknown = fields.filter(({ name, value }) => roleOf(name) === 'unknown' && isResult(value));
  const [first] = unknown;
  if (first === undefined) return undefined;
  const holdsResult = resultTest(remarks);
  const likely = unknown.find(({ name, value }) => holdsResult(name, value));
  if (likely !== undefined) {
    const expected = `the result of the ${likely.f} in a field "value" or "result". Rename ${show(likely.name)} if it is the result, or else remove it`;
    throw new HistoryFormatError(
      likely.line,
      `expected ${expected}, got ${show(likely.value)} in that field, and no ${likely.f} with a result`,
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

const mostNamed = 5;

/** True for a field such as a return code: reads and changes all have the same value in it. */
function isConstant({ completions }: Remarks, name: string, value: unknown): boolean {
  const isSame = ({ others = [] }: Remarked): boolean => others.some(([one, its]) => one === name && its === value);
  return completions.every(isSame) && completions.some(({ f }) => !observing.has(f));
}

/** A field of a read is likely its result if it has a written value, and isn't just a field that all operations have. */
function resultTest(remarks: Remarks): (name: string, value: unknown) => boolean {
  const { completions, written } = remarks;
  const ofChanges = new Set<string>();
  for (const { f, value: argument, others = [] } of completions)
    for (const [name, value] of others) if (!observing.has(f) && value !== argument) ofChanges.add(`${typeof value} ${name}`);
  // If no write has a value either, they are all in such a field.
  return (name, value) => (ofChanges.has(`${typeof value} ${name}`) ? written.parts.size === 0 : isWritten(remarks, value));
}

const isWritten = (remarks: Remarks, value: unknown): boolean =>
  typeof value === 'object' && value !== null
    ? Object.values(value).some((part) => isWritten(remarks, part))
    : remarks.written.parts.has(value);

/** Unless the field clearly is the result, the read may as well have found nothing. */
function takeResult(remarks: Remarks, completion: Remarked, { name, isResult }: FieldOfReads, result: unknown): Remarked {
  if (isResult === 'clear') remarks.correct(completion, 'ok', result);
  else {
    const [value, other] = isResult === 'likely' ? [result, null] : [null, result];
    const meanings = { atFaceValue: { type: 'ok', value: other }, cautious: 'ok', isAboutResult: true } as const;
    remarks.guess(completion, `the field ${show(name)}`, { type: 'ok', value }, meanings);
    if (isResult === 'unlikely') return completion;
  }
  return isAbsent(completion.output) ? { ...completion, output: result } : { ...completion, value: result };
}

function withResult(remarks: Remarks, completion: Remarked, ofReads: FieldOfReads | undefined, roleOf: RoleOf): Remarked {
  const { f, value, output, others = [] } = completion;
  const isRead = observing.has(f);
  const [name, result] = others.find(([one]) => (isRead && ofReads !== undefined ? one === ofReads.name : roleOf(one) === 'result')) ?? [];
  if (name === undefined) return completion;
  if (isRead && name === ofReads?.name) return takeResult(remarks, completion, ofReads, result);
  if (!isAbsent(output)) return completion;
  if (typeof result === 'string')
    return isTrouble(wordIn(result)) || wordIn(result) === 'ok' ? { ...completion, output: result } : completion;
  if (isRead) return completion;
  if (isObject(result)) return { ...completion, output: result };
  // Other results of a change add nothing that must be judged, except for a compare-and-set, which may return what it found.
  if (result === false || (result === true && f === 'contains')) remarks.correct(completion, 'ok', result);
  else if (f === 'cas' && result !== true && result !== value) noteUnused(remarks, completion, name, result);
  return completion;
}

function settleFlag(remarks: Remarks, completion: Remarked, name: string, value: unknown, role: Role, isUnused: IsUnused): void {
  const { f, line, saysOk } = completion;
  if (remarks.current(completion).type !== 'ok') return;
  const truth = truthOf(value);
  const sign = (): string => `${show(name)}: ${show(value)}`;
  if (role === 'failure' && truth === true) {
    // Beside the type `ok`, the flag may be about something else, such as an earlier attempt. And a 1 may be a count.
    if (saysOk || String(value) === '1') remarks.guess(completion, sign(), { type: 'info' });
    else {
      remarks.correct(completion, 'info');
      remarks.note('flag', () => `On line ${line}, ${show(name)} is ${show(value)}. Such an operation has no known outcome.`);
    }
  } else if (truth === false && !observing.has(f) && (role === 'effect' || role === 'confirmed' || (role === 'swap' && f === 'cas'))) {
    // Another flag may have denied the operation already.
    if (isOfOtherFunction(name, f) || (remarks.current(completion).value === false && completion.value !== false)) return;
    if (isUnused(name, f)) passOver(remarks, completion, sign());
    else if (role === 'confirmed') remarks.guess(completion, sign(), { type: 'info' });
    else remarks.deny(completion);
  } else if (mayBeOutcome(completion, name, value, role)) noteUnused(remarks, completion, name, value);
}

function mayBeOutcome({ f, value: found }: Remarked, name: string, value: unknown, role: Role): boolean {
  if (role === 'result') return false;
  if (typeof value === 'string') return isBadNews(wordIn(value));
  if (observing.has(f)) return value === false && !isAbsent(found) && /^(?:found|exists)$/i.test(name);
  if (role === 'code') return typeof value === 'number' && value !== 0 && (value < 200 || value >= 300);
  return role === 'unknown' && typeof value === 'boolean';
}

function noteUnused(remarks: Remarks, { f, line }: Remarked, name: string, value: unknown): void {
  if (remarks.notes.length >= mostNamed) return;
  const advice =
    observing.has(f) && value === false ? 'found nothing, record the value null' : 'did not succeed, record the type fail or info';
  remarks.note(
    `field ${name}`,
    () => `The field ${show(name)} was not used. If ${show(value)} on line ${line} means that the ${f} ${advice}.`,
  );
}
