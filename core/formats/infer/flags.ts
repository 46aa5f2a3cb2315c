/**
 * Finds outcomes in flags and codes that the reader doesn't use, such as `"swapped": false` or `"status_code": 503`.
 */

import { show } from '../raw-operation.ts';
import { isSuccessCode } from './error-bodies.ts';
import type { Role, RoleOf } from './field-roles.ts';
import { isNoRows } from './other-fields.ts';
import { isAbsent, truthOf } from './outcomes.ts';
import type { Remarked, Remarks } from './remarks.ts';
import { isBadNews, wordIn } from './result-words.ts';
import { observing } from './spelling.ts';
import { isAcquire, isConditional, isOfOtherFunction, passOver, unusedBy } from './unused-flags.ts';

/** How a file uses its other fields. */
interface Usage {
  readonly roleOf: RoleOf;
  readonly isUnused: IsUnused;
  /** The fields that hold a code for success in some entry. */
  readonly withSuccess: ReadonlySet<string>;
}

/** Returns a function that settles the flags of one completion. */
export function flagSettler(remarks: Remarks, roleOf: RoleOf): (completion: Remarked) => void {
  const withSuccess = new Set<string>();
  for (const { others = [] } of remarks.completions)
    for (const [name, value] of others) if (isSuccess(value)) withSuccess.add(name);
  const usage = { roleOf, isUnused: unusedTest(remarks), withSuccess };
  return (completion) => {
    for (const [name, value] of completion.others ?? []) settleFlag(remarks, completion, name, value, usage);
  };
}

const isSuccess = (code: unknown): boolean => typeof code === 'number' && isSuccessCode(code);

type IsUnused = (name: string, f: string) => boolean;

function unusedTest({ completions }: Remarks): IsUnused {
  const tests = new Map<string, (f: string) => boolean>();
  return (name, f) => {
    const test =
      tests.get(name) ?? unusedBy(completions, ({ others }) => truthOf(others?.find(([one]) => one === name)?.[1]));
    tests.set(name, test);
    return test(f);
  };
}

function settleFlag(remarks: Remarks, completion: Remarked, name: string, value: unknown, usage: Usage): void {
  const { f, line, saysOk } = completion;
  const role = usage.roleOf(name);
  if (remarks.current(completion).type !== 'ok') return;
  const truth = truthOf(value);
  const sign = (): string => `${show(name)}: ${show(value)}`;
  if (role === 'failure' && truth === true) {
    // Beside the type `ok`, the flag may be about something else, such as an earlier attempt. And a 1 may be a count.
    if (saysOk || String(value) === '1') remarks.guess(completion, sign(), { type: 'info' });
    else {
      remarks.correct(completion, 'info');
      remarks.note(
        'flag',
        () => `On line ${line}, ${show(name)} is ${show(value)}. Such an operation has no known outcome.`,
      );
    }
  } else if (
    truth === false &&
    !observing.has(f) &&
    (role === 'effect' || role === 'confirmed' || (role === 'swap' && f === 'cas'))
  ) {
    // Another flag may have denied the operation already.
    if (isOfOtherFunction(name, f) || (remarks.current(completion).value === false && completion.value !== false))
      return;
    settleDenial(remarks, completion, name, sign(), usage);
  } else if (role === 'status' && typeof value === 'number') settleStatus(remarks, completion, name, value, usage);
  else if (f === 'cas' && isNoRows(name, value)) remarks.guess(completion, sign(), { type: 'fail' });
  else if (!mayBeOutcome(completion, name, value, role)) return;
  // An error text may be the reason why a read has no value.
  else if (observing.has(f) && remarks.current(completion).value === null)
    remarks.guess(completion, sign(), { type: 'info' }, { isAboutMissingKey: true });
  else noteUnused(remarks, completion, name, value);
}

/** For a flag of a change that is false. */
function settleDenial(
  remarks: Remarks,
  completion: Remarked,
  name: string,
  sign: string,
  { roleOf, isUnused }: Usage,
): void {
  const { f, output, others = [] } = completion;
  const isOwn = (one: string): boolean =>
    f === 'cas' ? roleOf(one) === 'swap' : isAcquire(f) && /acquired|granted/i.test(one);
  const confirms = ([one, value]: readonly [string, unknown]): boolean =>
    truthOf(value) === true && (isOwn(one) || (roleOf(one) === 'effect' && !isOfOtherFunction(one, f)));
  // The flag that is named after the function outweighs all others.
  const isContradicted = !isOwn(name) && (output === true || others.some(confirms));
  if (isUnused(name, f) && isContradicted) return;
  if (isUnused(name, f) && !isConditional(f)) passOver(remarks, completion, sign);
  else if (isContradicted || roleOf(name) === 'confirmed') remarks.guess(completion, sign, { type: 'info' });
  else remarks.deny(completion);
}

function settleStatus(
  remarks: Remarks,
  completion: Remarked,
  name: string,
  code: number,
  { withSuccess }: Usage,
): void {
  const { f, value, line, saysOk } = completion;
  if (isSuccess(code)) return;
  const isHttpError = code >= 400 && code < 600;
  if (code === 404 && observing.has(f) && !value) remarks.correct(completion, 'ok', null);
  else if (isHttpError && !saysOk && withSuccess.has(name)) {
    remarks.correct(completion, 'info');
    remarks.note('flag', () => `On line ${line}, ${show(name)} is ${code}. Such an operation has no known outcome.`);
  } else if (isHttpError || withSuccess.has(name))
    remarks.guess(completion, `${show(name)}: ${code}`, { type: 'info' });
  else if (!observing.has(f)) noteUnused(remarks, completion, name, code);
}

function mayBeOutcome({ f, value: found }: Remarked, name: string, value: unknown, role: Role): boolean {
  if (role === 'result') return false;
  if (typeof value === 'string') return isBadNews(wordIn(value));
  if (observing.has(f)) return value === false && !isAbsent(found) && /^(?:found|exists)$/i.test(name);
  if (role === 'code') return typeof value === 'number' && !isSuccess(value);
  return role === 'unknown' && typeof value === 'boolean';
}

const mostNotes = 5;

export function noteUnused(remarks: Remarks, { f, line }: Remarked, name: string, value: unknown): void {
  if (remarks.notes.length >= mostNotes) return;
  const advice =
    observing.has(f) && value === false
      ? 'found nothing, record the value null'
      : 'did not succeed, record the type fail or info';
  remarks.note(
    `field ${name}`,
    () => `The field ${show(name)} was not used. If ${show(value)} on line ${line} means that the ${f} ${advice}.`,
  );
}
