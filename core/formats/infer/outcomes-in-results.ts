/**
 * Finds outcomes in the field for results, such as `"result": "timeout"`. A register may also hold that text. So the
 * other entries decide: what they wrote, and how they use the field. Where they leave a doubt, the outcome is only a
 * guess.
 */

import { HistoryFormatError, show } from '../raw-operation.ts';
import { textOf } from '../text-of.ts';
import { isErrorBody } from './error-bodies.ts';
import { isNoRows } from './other-fields.ts';
import { isAbsent, truthOf } from './outcomes.ts';
import { type NamedClients, namesOtherHolder, returnsOwners } from './owner-names.ts';
import { isObject, type Remarked, type Remarks } from './remarks.ts';
import {
  isBadNews,
  isOutcomeWord,
  isTrouble,
  mayRefuse,
  NOT_FOUND,
  type ResultWord,
  readsAsError,
  wordIn,
} from './result-words.ts';
import { observing, respell } from './spelling.ts';
import { isAcquire, isConditional, passOver, unusedBy } from './unused-flags.ts';

/** How a file uses its field for results. */
interface Usage {
  /**
   * A read has its value in another field, and "ok" in this one, or another word that no operation wrote, such as
   * "hit".
   */
  readonly readsSayOk: boolean;
  /** A read has its value in this field. */
  readonly readsHaveValues: boolean;
  /** The other functions that have "ok" in this field. */
  readonly sayOk: ReadonlySet<string>;
  /** A function that changes the state → its words for success in this field, also others than "ok". */
  readonly confirmations: ReadonlyMap<string, ReadonlySet<string>>;
  /** True for a function whose responses have `"ok": false` without meaning it. */
  readonly ignoresOk: (f: string) => boolean;
  /**
   * The results that stand beside the value of a read. They name no failure. A 0 doesn't count, because Go writes it
   * for a failed read.
   */
  readonly besideValues: ReadonlySet<unknown>;
  /** The texts that acquires return are the names of their owners. */
  readonly namesOwners: boolean;
  readonly clients: NamedClients;
  /** The functions that return no value of the object, and that also succeed without a result. */
  readonly succeedSilently: ReadonlySet<string>;
  readonly storesTexts: boolean;
  /** A written text reads like an error. Then a result that is made of such texts does too. */
  readonly storesErrors: boolean;
}

export function settleResults(remarks: Remarks, completions: readonly Remarked[], clients: NamedClients): void {
  const open = completions.filter(({ output }) => (typeof output === 'string' && output !== '') || isObject(output));
  if (open.length === 0) return;
  const usage = usageOf(remarks, completions, clients);
  for (const completion of open) {
    const { f, output } = completion;
    if (remarks.current(completion).type !== 'ok') continue;
    if (isObject(output)) settleResponse(remarks, completion, output, usage);
    else if (observing.has(f)) settleRead(remarks, completion, String(output), usage);
    else settleChange(remarks, completion, String(output), usage);
  }
}

function usageOf(remarks: Remarks, completions: readonly Remarked[], clients: NamedClients): Usage {
  const { parts } = remarks.written;
  const isOk = (output: unknown): boolean => typeof output === 'string' && wordIn(output) === 'ok';
  const reads = completions.filter(({ f, output }) => observing.has(f) && !isAbsent(output));
  const isRemark = ({ value, output }: Remarked): boolean =>
    typeof output === 'string' &&
    /^[a-z_ -]+$/i.test(output) &&
    output !== value &&
    !parts.has(output) &&
    !isTrouble(wordIn(output));
  const readsSayOk = reads.some((read) => !isAbsent(read.value) && (isOk(read.output) || isRemark(read)));
  const isValue = (output: unknown): boolean =>
    typeof output !== 'string' || (parts.has(output) && (!readsSayOk || wordIn(output) === undefined));
  const sayOk = new Set<string>();
  const confirmations = new Map<string, Set<string>>();
  for (const { f, output } of completions) {
    if (observing.has(f) || typeof output !== 'string' || parts.has(output) || confirmations.get(f)?.has(output))
      continue;
    const word = wordIn(output);
    if (word === 'ok') sayOk.add(f);
    if (word === 'ok' || word === 'confirmation')
      confirmations.set(f, (confirmations.get(f) ?? new Set<string>()).add(output));
  }
  const texts = [...parts].filter((part) => typeof part === 'string');
  return {
    readsSayOk,
    readsHaveValues: reads.some(({ value, output }) => isAbsent(value) && isValue(output)),
    sayOk,
    confirmations,
    ignoresOk: unusedBy(completions, okIn),
    besideValues: new Set(reads.filter(({ value }) => value).map(({ output }) => output)),
    namesOwners: confirmations.size === 0 && returnsOwners(remarks, completions, clients),
    clients,
    succeedSilently: silentFunctions(remarks, completions),
    storesTexts: texts.length > 0,
    storesErrors: texts.some(readsAsError),
  };
}

/** An append is not among them. It may return the text that it found, which no single operation wrote. */
const plainChanges: ReadonlySet<string> = new Set(['write', 'put', 'set', 'add', 'inc', 'dec', 'enqueue', 'push']);

function silentFunctions({ operations }: Remarks, completions: readonly Remarked[]): ReadonlySet<string> {
  const withResult = new Set(completions.filter(({ output }) => !isAbsent(output)).map(({ position }) => position));
  const silent = new Set<string>();
  for (const [at, { type, f }] of operations.entries())
    if (type === 'ok' && plainChanges.has(f) && !withResult.has(at)) silent.add(f);
  return silent;
}

/** A read that only says `{"ok": false}` means it, so that shows nothing about unused fields. */
function okIn({ f, output }: Remarked): boolean | undefined {
  return isObject(output) && (!observing.has(f) || Object.keys(output).length > 1)
    ? truthOf(respell(output).succeeded)
    : undefined;
}

const signOf = (result: unknown): string => `the result ${show(result)}`;

const readOfNothing = { atFaceValue: { type: 'ok', value: null } } as const;

function settleRead(remarks: Remarks, completion: Remarked, text: string, usage: Usage): void {
  const { f, value, line } = completion;
  if (!isAbsent(value)) {
    const word = value === text ? undefined : wordIn(text);
    if (isOutcomeWord(word)) remarks.correct(completion, word);
    else if (isTrouble(word))
      remarks.guess(completion, signOf(text), word === 'no key' ? { type: 'ok', value: null } : { type: 'info' });
    return;
  }
  const word = outcomeOfRead(completion, text, remarks.written.parts.has(text), usage);
  if (value === '') remarks.correct(completion, 'ok', text);
  if (word === undefined) return;
  const foundNothing = !isBadNews(word);
  const mayBeValue = usage.storesTexts && !usage.readsSayOk;
  if (foundNothing) remarks.correct(completion, 'ok');
  else if (isOutcomeWord(word) && !mayBeValue) remarks.correct(completion, word);
  // If the text is neither an error nor a value, it is this system's way to say that nothing was there.
  else
    remarks.guess(
      completion,
      signOf(text),
      { type: word === 'fail' ? 'fail' : 'info' },
      mayBeValue ? {} : readOfNothing,
    );
  if (!foundNothing && (mayBeValue || !isOutcomeWord(word))) return;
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
    throw new HistoryFormatError(line, expected, `the result ${show(text)}, which may be either`);
  }
  // Where the text isn't written, it may still be the initial value. That is likely only if the object holds texts.
  if (isBadNews(word)) return !storesTexts || (readsAsError(text) && !storesErrors) ? word : undefined;
  if (word === 'no key' || word === 'no rows') return word;
  // Among values, "OK" is a violation: the client may have got the response to another request.
  return word === 'ok' && !readsHaveValues && (!storesTexts || (sayOk.size > 0 && /^ok$/i.test(text)))
    ? word
    : undefined;
}

function settleChange(remarks: Remarks, completion: Remarked, text: string, usage: Usage): void {
  const { f, saysOk } = completion;
  const { sayOk, storesTexts, storesErrors } = usage;
  const word = wordIn(text);
  if (f === 'cas' && word === 'fail') {
    settleFailedCas(remarks, completion, text, usage);
    return;
  }
  // A write may answer with its argument, or with the previous value.
  const mayBeValue = remarks.written.parts.has(text) || (word === 'error' && storesErrors);
  if (mayBeValue && (word === undefined || !sayOk.has(f))) return;
  if (word === 'refusal' || (word === 'fail' && saysOk) || (f === 'cas' && (word === 'nothing' || word === 'no key')))
    remarks.deny(completion);
  else if (isOutcomeWord(word) && (sayOk.size > 0 || !(storesTexts || saysOk))) remarks.correct(completion, word);
  else if (isTrouble(word) || word === 'no rows')
    remarks.guess(completion, signOf(text), { type: word === 'fail' || word === 'no rows' ? 'fail' : 'info' });
  else settleOtherWord(remarks, completion, text, usage);
}

/**
 * If "failed" is not the outcome, it is the value that the cas found. The cas had no effect then either, unless it
 * expected or wrote that.
 */
function settleFailedCas(remarks: Remarks, completion: Remarked, text: string, { sayOk }: Usage): void {
  const { value, saysOk } = completion;
  const mayBeOwn = Array.isArray(value) ? value.flat().includes(text) : remarks.written.parts.has(text);
  if (mayBeOwn && sayOk.size === 0) remarks.guess(completion, signOf(text), { type: 'fail' });
  else if (saysOk) remarks.deny(completion);
  else remarks.correct(completion, 'fail');
}

/**
 * For a text of a change that names no trouble. It may still be an error or a refusal, if the file has other words for
 * success.
 */
function settleOtherWord(remarks: Remarks, completion: Remarked, text: string, usage: Usage): void {
  const { confirmations, besideValues, namesOwners, clients, succeedSilently } = usage;
  const { f } = completion;
  const word = wordIn(text);
  const guess = (type: 'fail' | 'info'): void => remarks.guess(completion, signOf(text), { type });
  // A lock that answers "acquired" may answer "locked" when another client has it.
  if (word === 'confirmation' && isConditional(f) && (confirmations.get(f)?.size ?? 0) > 1) guess('info');
  if (word !== undefined || /^(?:false|[\d.-]+)$/.test(text) || besideValues.has(text)) return;
  const mayBeNo = mayRefuse(text);
  if (namesOwners && isAcquire(f) && !mayBeNo) return;
  // A text with digits is more likely a version or a token.
  const isWord = !/\d/.test(text);
  const isHeld = isAcquire(f) && namesOtherHolder(text, remarks.current(completion).process, clients);
  if (isConditional(f) && (isWord || isHeld)) guess(confirmations.size > 0 ? 'fail' : 'info');
  else if (confirmations.has(f) || mayBeNo || (isWord && succeedSilently.has(f))) guess('info');
}

const isHttpError = (status: unknown): boolean => typeof status === 'number' && status >= 300 && status < 600;

/** For a response such as `{"ok": false}` or `{"status": 503}`. */
function settleResponse(
  remarks: Remarks,
  completion: Remarked,
  response: Readonly<Record<string, unknown>>,
  usage: Usage,
): void {
  const { f, value } = completion;
  const isRead = observing.has(f);
  const { succeeded, value: found } = respell(response);
  // A stored document may have such fields, too.
  const { hasObjects } = remarks.written;
  const stated = response['status'] ?? response['outcome'];
  const status = hasObjects ? undefined : stated;
  const word = typeof status === 'string' ? wordIn(status) : undefined;
  if (isRead && (status === NOT_FOUND || (word === 'no key' && isAbsent(value) && found === undefined)))
    remarks.correct(completion, 'ok', null);
  else if (word === 'refusal' || word === 'fail') remarks.deny(completion);
  else if (word === 'info' || isHttpError(status)) remarks.correct(completion, 'info');
  else if (isBadNews(word) || (!isRead && (word === 'no key' || isHttpError(stated))))
    remarks.guess(completion, signOf(response), { type: 'info' });
  else if (isRead && !hasObjects && isAbsent(value) && found === undefined && isErrorBody(response))
    remarks.guess(completion, signOf(response), { type: 'info' }, { ...readOfNothing, isAboutMissingKey: true });
  else if (f === 'cas' && Object.entries(response).some(([name, count]) => isNoRows(name, count)))
    remarks.guess(completion, signOf(response), { type: 'fail' });
  else if (truthOf(succeeded) !== false) return;
  // Beside a value, `"ok": false` may be only Go's value for an unused field. Alone, it may say that the key was
  // missing.
  else if (isRead) {
    if (!hasObjects && isAbsent(value) && found === undefined && Object.keys(response).length === 1)
      remarks.guess(completion, signOf(response), { type: 'info' }, readOfNothing);
  } else if (usage.ignoresOk(f) && !isConditional(f)) passOver(remarks, completion, signOf(response));
  else if (
    remarks.current(completion).value !== response &&
    textOf(value ?? null) !== textOf(response) &&
    !(hasObjects && f === 'cas')
  )
    remarks.deny(completion, { ok: false });
}
