/** What a test says when it fails, although the system has answered all of its requests. */
import type { Secrets } from '../../../core/secrets/index.ts';
import type { Executed } from '../execute.ts';
import { isPageData, type Sent, toldBy } from './steps.ts';

const shownLines = 3;
const shownLengthMax = 300;
/** Runners print their totals last. The assertion is where pytest has `E`, or where an error is named. */
const assertion = /^E {2,}\S|^[\w.]*(?:Error|Exception)\b.*:|^(?:--- )?FAIL(?:ED)?:|^expected\b/i;

/** A page drops the reads that it no longer needs. */
const isDropped = (one: Sent): boolean => isPageData(one) && (one.outcome ?? 'caller-closed') === 'caller-closed';

/** `undefined`: it has passed, or a request without an answer explains why not. */
export function failureOf(
  { isSuccess, how, lastLines }: Executed,
  sent: readonly Sent[],
  secrets: Secrets,
): string | undefined {
  if (isSuccess || sent.some((one) => !isDropped(one) && toldBy(one).outcome === 'no answer')) return undefined;
  const lines = secrets.shown(lastLines.filter((line) => !/^at |^Node\.js v/.test(line)));
  const at = lines.findIndex((line) => assertion.test(line));
  const telling = at === -1 ? lines.slice(-shownLines) : lines.slice(at, at + shownLines);
  return telling.length === 0
    ? `it ${how}`
    : `it ${how} ("${telling.join(' ⏎ ').replaceAll('\t', ' ').slice(0, shownLengthMax)}")`;
}
