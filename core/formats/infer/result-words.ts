/** Texts that recorders put in the result of an operation to say how it ended. */
import { typeOf } from './spelling.ts';

/**
 * `ok`, `fail` and `info` are the words for these outcomes. `error`: a message, which doesn't exclude an effect.
 * `refusal`: the system answered no. `no key`: the key doesn't exist. `nothing`: no value was there, in a word that may
 * also be a value. `no rows`: a statement found or changed none. `confirmation`: another word for success.
 */
export type ResultWord =
  'ok' | 'fail' | 'info' | 'error' | 'refusal' | 'no key' | 'nothing' | 'no rows' | 'confirmation';

const anyOf = (words: string): RegExp => new RegExp(`^(?:${words.replaceAll(' ', '|')})$`);

const confirmations =
  'done acked ack acknowledged accepted applied committed created updated inserted replaced deleted removed added appended stored saved ' +
  'written set swapped queued enqueued pushed acquired granted locked released unlocked reserved';
const confirmation = anyOf(`${confirmations} found hit yes true`);
const refusal = anyOf(
  `not(?:${confirmations.replaceAll(' ', '|')}) refused denied (?:cas|value)?mismatch nomatch preconditionfailed`,
);
const nothing = anyOf('missing miss absent empty nothing nil null none');
/** The whole text must say this: "host not found" is an error. */
const entry = '(?:key|value|entry|item|record|row)';
const noKey = new RegExp(
  `^(?:err|error)?(?:${entry}?(?:notfound|(?:does)?notexists?|doesntexist)|no(?:such)?${entry}|enoent)(?:error|exception)?$`,
);

const errorWords = new RegExp(
  String.raw`\b(?:err|error|exception|fail|failure|time ?out|timed out|deadline|unavailable|unreachable|refused|reset by|broken pipe|eof|` +
    String.raw`connection|disconnected|no (?:leader|quorum|response|route)|not (?:the )?leader|econn\w+|etimedout|epipe)\b`,
);

/** Such as `HTTP/1.1 200` or `404 Not Found`. A number alone may be a value. */
const statusLine = /^(?:HTTP(?:\/[\d.]+)? (\d{3})\b|([2-5]\d\d) (?=[A-Z]))/;

/** A database says so that a statement changed nothing. */
const noRows = /^(?:(?:update|delete|merge|insert 0) 0$|(?:query ok, )?0 rows?\b)/i;

/** A message says what it is in its first words. */
export const longestRead = 200;

export const NOT_FOUND = 404;

/** True for a text that is hardly the value of anything. "pending" or "failed" may well be the state of an order. */
export const readsAsError = (text: string): boolean =>
  errorWords.test(
    text
      .slice(0, longestRead)
      .replace(/(?<=[a-z])(?=[A-Z])|[_-]/g, ' ')
      .toLowerCase(),
  );

const refusing =
  /reject|abort|cancel|denied|declin|forbid|unauthori|throttl|conflict|invalid|exceed|busy|full|read.?only|dropped|retry|limit|too.many|overload|roll(?:ed)?.?back|quota/i;

/** For the result of a change. As a value, such a word is too usual to mean anything. */
export const mayRefuse = (text: string): boolean => refusing.test(text.slice(0, longestRead));

/** `undefined`: the text says nothing about an outcome. */
export function wordIn(text: string): ResultWord | undefined {
  const start = text.slice(0, longestRead);
  const [prefix, ofHttp, code = ofHttp] = statusLine.exec(start) ?? [];
  const type = typeOf(start);
  if (type !== undefined) return type === 'invoke' ? undefined : type;
  if (prefix !== undefined) return wordOfStatus(Number(code), start.slice(prefix.length), ofHttp !== undefined);
  if (noRows.test(start)) return 'no rows';
  const letters = start.toLowerCase().replace(/[^a-z0-9]/g, '');
  if (confirmation.test(letters)) return 'confirmation';
  if (refusal.test(letters)) return 'refusal';
  if (noKey.test(letters)) return 'no key';
  if (nothing.test(letters)) return 'nothing';
  return readsAsError(start) ? 'error' : undefined;
}

function wordOfStatus(code: number, reason: string, isHttp: boolean): ResultWord | undefined {
  if (code === NOT_FOUND) return isHttp || /^not found/i.test(reason) ? 'no key' : 'error';
  if (code >= 300) return 'error';
  return isHttp || /^(?:created|accepted|no content)$/i.test(reason) ? 'ok' : undefined;
}

/** True for the words that name an outcome. All others only suggest one. */
export const isOutcomeWord = (word: ResultWord | undefined): word is 'fail' | 'info' =>
  word === 'fail' || word === 'info';

/** Also true for a missing key, which is an answer for a read, but may be an error for a change. */
export const isTrouble = (word: ResultWord | undefined): boolean => word === 'no key' || isBadNews(word);

export const isBadNews = (word: ResultWord | undefined): boolean =>
  word === 'fail' || word === 'info' || word === 'error' || word === 'refusal';
