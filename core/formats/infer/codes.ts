/**
 * Decides what a status below 100 means. For gRPC and for a process, 0 is success. An HTTP client writes 0 if it got no
 * response. And where a file has a 1 without an error, that may be success too.
 */
import type { Remarked, Remarks } from './remarks.ts';
import { wordIn } from './result-words.ts';
import { observing } from './spelling.ts';

const lowestOfHttp = 100;

export const isReturnCode = (code: number | undefined): boolean => code !== undefined && code < lowestOfHttp;

/** `largest`: the largest status in the file. */
export function settleCodes(remarks: Remarks, largest: number): void {
  const isOk = (completion: Remarked): boolean => remarks.current(completion).type === 'ok';
  const zeros = remarks.completions.filter((one) => one.code === 0 && isOk(one));
  const others = remarks.failures.filter((one) => isReturnCode(one.code) && !isOk(one));
  const ones = others.filter(({ code }) => code === 1);
  const hasValue = ({ f, value, output }: Remarked): boolean => observing.has(f) && Boolean(value ?? output);
  // Among many codes, 1 is just one of the errors if only reads with 0 return something.
  const isOneAnError = ones.length < others.length && zeros.some(hasValue) && !ones.some(hasValue);
  // A text in the result is a reason only if it is neither a value nor a word for success.
  const namesNoError = ({ reason, output }: Remarked): boolean =>
    reason === undefined ||
    (reason === output && (remarks.written.parts.has(output) || wordIn(String(output)) === 'confirmation'));
  const note = ({ code, line }: Remarked): void =>
    remarks.note('code', () => `On line ${line}, the status is ${code}. Such an operation has no known outcome.`);
  if (!isReturnCode(largest)) {
    for (const zero of zeros) {
      remarks.correct(zero, 'info');
      note(zero);
    }
  } else if (ones.length > 0 && ones.every(namesNoError) && !isOneAnError) {
    for (const zero of zeros)
      remarks.guess(zero, 'the status 0', remarks.current(zero), { atFaceValue: { type: 'info', value: null } });
    for (const one of ones) remarks.guess(one, 'the status 1', { type: 'info' });
    return;
  }
  if (others[0] !== undefined) note(others[0]);
}
