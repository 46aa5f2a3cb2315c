/**
 * Finds reads that seem to have failed, but found that their key is missing. Many clients report that as an error. If
 * such a read counted as unknown, a lost write would stay hidden.
 */

import { show } from '../raw-operation.ts';
import { isReturnCode } from './codes.ts';
import { wordsOf } from './other-fields.ts';
import { partsOf, type Remarked, type Remarks } from './remarks.ts';
import { isBadNews, longestRead, wordIn } from './result-words.ts';
import { observing } from './spelling.ts';

const absence =
  /\b(?:not ?found|no such|(?:not|n t) exists?|nonexistent|missing|cache miss|no (?:rows?|documents?|results?|node)|404)\b|^(?:\S+ ){0,3}(?:nil|empty)$/;
/** If one of these is missing, the request did not reach the data. */
const infrastructure =
  /\b(?:host|hostname|leader|primary|server|peer|replica|route|address|service|endpoint|connection|session|quorum)\b/;

/** The statuses of gRPC for a deadline that passed, and for a service that is unavailable. */
const unanswered: ReadonlySet<unknown> = new Set([4, 14]);

export function settleMissingKeys(remarks: Remarks): void {
  const reads = remarks.failures.filter(({ f }) => observing.has(f));
  if (reads.length === 0) return;
  // If a read succeeded without a value, the file doesn't use `"ok": false` for that.
  const hasEmptyReads = remarks.operations.some(
    ({ type, f, value }) => type === 'ok' && observing.has(f) && value === null,
  );
  // The same holds if a plain write says it.
  const isFlagOfRequests = remarks.failures.some(
    ({ f, isBareFailure }) => isBareFailure && (f === 'write' || f === 'put'),
  );
  for (const read of reads) {
    const { value, code, reason, isBareFailure } = read;
    if (reason !== undefined) settleError(remarks, read);
    else if (value || hasEmptyReads || (isBareFailure && isFlagOfRequests) || unanswered.has(code)) continue;
    else if (isBareFailure) guess(remarks, read, '"ok": false');
    else if (isReturnCode(code)) guess(remarks, read, `the status ${code}`);
  }
  const failed = reads.find(({ reason }) => reason !== undefined);
  if (failed !== undefined && !remarks.operations.some(({ type }) => type === 'ok'))
    remarks.note(
      'error',
      () => `No operation succeeded. If ${show(failed.reason)} on line ${failed.line} is no error, remove that field.`,
    );
}

function settleError(remarks: Remarks, read: Remarked): void {
  const { f, line, reason, code = 0 } = read;
  const texts = partsOf(reason).map((part) => String(part).slice(0, longestRead));
  const message = texts.join(' ');
  // A name in quotes may be any word.
  const namesInfrastructure = infrastructure.test(wordsOf(message.replace(/"[^" ]*"|from server/g, '')));
  if (namesInfrastructure && !texts.some((text) => /key/i.test(text) && saysNoKey(text))) return;
  // A stored document may have the same text in a field `error`, and a server that is broken may say anything.
  // A message or a path beside the code may tell of something else that is missing.
  const isDoubtful =
    code >= 500 ||
    namesInfrastructure ||
    texts.some((text) => remarks.written.parts.has(text) || (/[ /]/.test(text) && !saysNoKey(text)));
  if (texts.some(saysNoKey) && !isDoubtful) {
    remarks.correct(read, 'ok', null);
    remarks.note(
      'missing key',
      () => `On line ${line}, the error ${show(reason)} was taken to mean that the ${f} found nothing.`,
    );
  } else if (texts.some(saysNoKey) || tellsOfAbsence(message)) guess(remarks, read, `the error ${show(reason)}`);
}

/** True for an error such as "timeout", which can't mean that a key is missing. */
export const isPlainFailure = (error: string): boolean =>
  isBadNews(wordIn(error)) && !saysNoKey(error) && !tellsOfAbsence(error.slice(0, longestRead));

/** Each caller puts its own words before the error "redis: nil". */
const tellsOfAbsence = (message: string): boolean => absence.test(wordsOf(message)) || message.endsWith(': nil');

/** A library may put its name first: "etcdserver: key not found". But "table t: not found" is about something else. */
function saysNoKey(text: string): boolean {
  const last = text.split(/[:=]/).at(-1) as string;
  return wordIn(text) === 'no key' || (/key/i.test(last) && wordIn(last) === 'no key');
}

function guess(remarks: Remarks, read: Remarked, sign: string): void {
  remarks.guess(
    read,
    sign,
    { type: remarks.current(read).type },
    { atFaceValue: { type: 'ok', value: null }, isAboutMissingKey: true },
  );
}
