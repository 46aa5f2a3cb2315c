/**
 * Recognises the response of a server that did not do what it was asked, such as
 * `{"code": 14, "message": "leader changed"}`.
 */
import { isError } from './outcomes.ts';
import { isObject, partsOf } from './remarks.ts';
import { NOT_FOUND, wordIn } from './result-words.ts';
import { respell } from './spelling.ts';

/** The statuses in a response. Some servers write them as texts. */
export function codesIn(output: unknown): readonly number[] {
  if (!isObject(output)) return [];
  const isCode = (code: unknown): boolean =>
    typeof code === 'number' || (typeof code === 'string' && /^\d{1,5}$/.test(code));
  return Object.entries(output).flatMap(([name, code]) =>
    /code|status/i.test(name) && isCode(code) ? [Number(code)] : [],
  );
}

/** For gRPC or for HTTP. */
export const isSuccessCode = (code: number): boolean => code === 0 || (code >= 200 && code < 300);

export function reportsError(response: Readonly<Record<string, unknown>>): boolean {
  const { error } = respell(response);
  if (typeof error !== 'number' && isError(error)) return true;
  return typeof response['message'] === 'string' && !codesIn(response).every(isSuccessCode);
}

export const reportsMissingKey = (response: unknown): boolean =>
  codesIn(response).includes(NOT_FOUND) ||
  partsOf(response).some((part) => typeof part === 'string' && wordIn(part) === 'no key');

const partOfError = /err|code|status|message|detail|cause|reason|index|time|path|^ok$|success/i;

/** A stored document may have a field `error` too, but it has other fields beside it. */
export const isErrorBody = (response: Readonly<Record<string, unknown>>): boolean =>
  reportsError(response) && Object.keys(response).every((name) => partOfError.test(name));
