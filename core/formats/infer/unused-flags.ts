/**
 * Finds flags that are false only because a function doesn't use them. Go writes every field of a struct, unless it has
 * `omitempty`.
 */
import type { Remarked, Remarks } from './remarks.ts';
import { observing } from './spelling.ts';

const isRelease = (f: string): boolean => /release|unlock/i.test(f);
export const isAcquire = (f: string): boolean => /acquire|lock/i.test(f) && !isRelease(f);

/** For these functions, "no" is a usual answer. */
export const isConditional = (f: string): boolean => f === 'cas' || isAcquire(f);

/** True for `released` in an acquire, and for `acquired` in a release. */
export const isOfOtherFunction = (name: string, f: string): boolean =>
  isRelease(f) ? /acquired|granted/i.test(name) : isAcquire(f) && /released/i.test(name);

/**
 * Returns a test for the functions that seem not to use a flag: it is never true for them, and reads have it as false,
 * too. `flagOf` returns the flag of a completion.
 */
export function unusedBy(
  completions: readonly Remarked[],
  flagOf: (completion: Remarked) => boolean | undefined,
): (f: string) => boolean {
  const users = new Set<string>();
  let isFalseInReads = false;
  for (const completion of completions) {
    const flag = flagOf(completion);
    if (flag === true) users.add(completion.f);
    else if (flag === false && observing.has(completion.f)) isFalseInReads = true;
  }
  const isAlwaysWritten = isFalseInReads && ![...users].some((f) => observing.has(f));
  return (f) => isAlwaysWritten && !users.has(f);
}

/** The operation counts as done. But in a short history all operations of a function may really have been refused. */
export function passOver(remarks: Remarks, completion: Remarked, sign: string): void {
  const { type, value } = remarks.current(completion);
  const ending = { type, value: value === completion.output ? (completion.value ?? null) : value };
  remarks.guess(completion, sign, ending, { atFaceValue: ending, cautious: 'fail' });
}
