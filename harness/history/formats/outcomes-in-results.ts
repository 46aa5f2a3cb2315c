/**
 * Finds outcomes in the field for results, such as `"result": "timeout"`. A register may also hold that text. So the other entries decide: what
 * they wrote, and how they use the field.
 */
import { isAbsent, truthOf } from './outcomes.ts';
import { HistoryFormatError, show } from './raw-operation.ts';
import { isObject, type Remarked, type Remarks } from './remarks.ts';
import { isBadNews, type ResultWord, readsAsError, wordIn } from './result-words.ts';
import { observing, respell } from './spelling.ts';
import { textOf } from './text-of.ts';

/** How a file uses its field for results. */
interface Usage {
  /** A read has its value in another field, and "ok" in this one. */
  readonly readsSayOk: boolean;
  /** A read has its value in this field. */
  readonly readsHaveValues: boolean;
  /** The other functions that have "ok" in this field. */
  readonly sayOk: ReadonlySet<string>;
  readonly storesTexts: boolean;
  /** A written text reads like an error. Then a result that is made of such texts does too. */
  readonly storesErrors: boolean;
}

export function settleResults(remarks: Remarks, completions: readonly Remarked[]): void {
  const open = completions.filter(({ output }) => (typeof output === 'string' && output !== '') || isObject(output));
  if (open.length === 0) return;
  const usage = usageOf(remarks, completions);
  for (const completion of open) {
    const { f, output } = completion;
    if (remarks.current(completion).type !== 'ok') continue;
    if (isObject(output)) settleResponse(remarks, completion, output);
    else if (observing.has(f)) settleRead(remarks, completion, String(output), usage);
    else settleChange(remarks, completion, String(output), usage);
  }
}

function usageOf({ written: { parts } }: Remarks, completions: readonly Remarked[]): Usage {
  const isOk = (output: unknown): boolean => typeof output === 'string' && wordIn(output) === 'ok';
  const reads = completions.filter(({ f, output }) => observing.has(f) && !isAbsent(output));
  const readsSayOk = reads.some(({ value, output }) => !isAbsent(value) && isOk(output));
  const isValue = (output: unknown): boolean =>
    typeof output !== 'string' || (parts.has(output) && (!readsSayOk || wordIn(output) === undefined));
  const sayOk = new Set<string>();
  for (const { f, output } of completions) if (!observing.has(f) && !sayOk.has(f) && !parts.has(output) && isOk(output)) sayOk.add(f);
  const texts = [...parts].filter((part) => typeof part === 'string');
  return {
    readsSayOk,
    readsHaveValues: reads.some(({ value, output }) => isAbsent(value) && isValue(output)),
    sayOk,
    storesTexts: texts.length > 0,
    storesErrors: texts.some(readsAsError),
  };
}

function settleRead(remarks: Remarks, completion: Remarked, text: string, usage: Usage): void {
  const { f, value, line } = completion;
  if (!isAbsent(value)) {
    const word = value === text ? undefined : wordIn(text);
    if (isBadNews(word)) remarks.correct(completion, word === 'fail' ? 'fail' : 'info');
    return;
  }
  const word = outcomeOfRead(completion, text, remarks.written.parts.has(text), usage);
  if (word === undefined) {
    if (value === '') remarks.correct(completion, 'ok', text);
    return;
  }
  const foundNothing = !isBadNews(word);
  remarks.correct(completion, foundNothing ? 'ok' : word === 'fail' ? 'fail' : 'info');
  remarks.note(`read ${foundNothing}`, () => {
    const meaning = foundNothing ? 'found nothing' : 'says nothing about the state';
    return `On line ${line}, the result ${show(text)} was taken as the outcome of the ${f}, not as its value. Such a ${f} ${meaning}.`;
  });
}

/** For a read that has no other value. `undefined`: the text is its value. */
function outcomeOfRead({ f, line }: Remarked, text: string, isWritten: boolean, usage: Usage): ResultWord | undefined {
  const { readsSayOk, readsHaveValues, sayOk, storesTexts, storesErrors } = usage;
  if (isWritten && !readsSayOk) return undefined;
  const word = wordIn(text);
  if (readsSayOk && !readsHaveValues) return word ?? 'error';
  if (word === undefined) return undefined;
  if (isWritten) {
    const expected = `the results of ${f} to be all values or all outcomes. Put the values in a field "value"`;
    throw new HistoryFormatError(line, `expected ${expected}, got the result ${show(text)}, which may be either`);
  }
  // Where the text isn't written, it may still be the initial value. That is likely only if the object holds texts.
  if (isBadNews(word)) return !storesTexts || (readsAsError(text) && !storesErrors) ? word : undefined;
  if (word === 'nothing') return /not.?found|such/i.test(text) ? word : undefined;
  // Among values, "OK" is a violation: the client may have got the response to another request.
  return word === 'ok' && !readsHaveValues && (!storesTexts || (sayOk.size > 0 && /^ok$/i.test(text))) ? word : undefined;
}

function settleChange(remarks: Remarks, completion: Remarked, text: string, { sayOk, storesErrors }: Usage): void {
  const { f, line, saysOk } = completion;
  const word = wordIn(text);
  // A write may answer with its argument, or with the previous value.
  const mayBeValue = remarks.written.parts.has(text) || (word === 'error' && storesErrors);
  if (mayBeValue && (word === undefined || !sayOk.has(f))) return;
  if (word === 'refusal' || (word === 'fail' && saysOk) || (word === 'nothing' && f === 'cas')) remarks.deny(completion);
  else if (word === 'fail' || (word === 'info' && !saysOk)) remarks.correct(completion, word);
  else if (isBadNews(word) || (word === undefined && sayOk.has(f) && !/^(?:false|[\d.-]+)$/.test(text))) {
    remarks.correct(completion, 'info');
    remarks.note(
      'error',
      () => `On line ${line}, the result ${show(text)} was taken as an error. Such an operation may have taken effect or not.`,
    );
  }
}

const NOT_FOUND = 404;

/** For a response such as `{"ok": false}` or `{"status": 503}`. */
function settleResponse(remarks: Remarks, completion: Remarked, response: Readonly<Record<string, unknown>>): void {
  const { f, value } = completion;
  const isRead = observing.has(f);
  const { succeeded, value: found } = respell(response);
  // A stored document may have such fields, too.
  const { hasObjects } = remarks.written;
  const status = hasObjects ? undefined : (response['status'] ?? response['outcome']);
  const word = typeof status === 'string' ? wordIn(status) : undefined;
  if (isRead && status === NOT_FOUND) remarks.correct(completion, 'ok', null);
  else if (word === 'refusal' || word === 'fail') remarks.deny(completion);
  else if (isBadNews(word) || (typeof status === 'number' && status >= 300 && status < 600)) remarks.correct(completion, 'info');
  else if (truthOf(succeeded) !== false) return;
  // Beside a value, `"ok": false` may be only Go's value for an unused field.
  else if (isRead) {
    if (!hasObjects && isAbsent(value) && found === undefined && Object.keys(response).length === 1) remarks.deny(completion);
  } else if (remarks.current(completion).value !== response && textOf(value ?? null) !== textOf(response) && !(hasObjects && f === 'cas'))
    remarks.deny(completion, { ok: false });
}
