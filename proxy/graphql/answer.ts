/** Reads from the body of a response how an operation of GraphQL has ended. */
import type { GraphqlAnswer } from '../../core/evidence/index.ts';
import { isName, isObject, type JsonObject, parsed } from './json.ts';
import type { GraphqlRequest } from './request.ts';

/** A larger response is judged by its status alone. */
export const answerBytesMax = 4 * 1024 * 1024;
const resultLengthMax = 200;

/** The values of `extensions.code` that servers send where plain HTTP has 400, 401 and 403. */
const refusals: readonly unknown[] = ['BAD_USER_INPUT', 'UNAUTHENTICATED', 'FORBIDDEN'];

/** `undefined`: the body is no response of GraphQL. */
export function answerIn(body: Uint8Array, request: GraphqlRequest): GraphqlAnswer | undefined {
  const responses = responsesIn(body);
  if (responses.length === 0) return undefined;
  const failed = responses.filter((one) => errorsOf(one).length > 0 && rootsOf(one).every((root) => root === null));
  // REST may have `data` and `errors` too. But to take a failure for a success would report its effect as lost.
  if (request.name === undefined && !failed.flatMap(errorsOf).some(hasMessage)) return undefined;
  if (failed.length === 0) {
    const result = responses.flatMap(resultOf).filter(Boolean).join(', ').slice(0, resultLengthMax);
    return { outcome: 'ok', result };
  }
  const isRefused = responses.length === 1 && failed.flatMap(errorsOf).every((error) => isRefusal(error, request));
  if (isRefused) return { outcome: 'refused' };
  return {
    outcome: 'no answer',
    error: firstErrorIn(body)
      .replace(/\S*[\d@]\S*/g, '*')
      .slice(0, resultLengthMax),
  };
}

export function firstErrorIn(body: Uint8Array): string {
  const [error] = responsesIn(body).flatMap(errorsOf);
  return hasMessage(error) ? error.message : JSON.stringify(error ?? '');
}

function responsesIn(body: Uint8Array): readonly JsonObject[] {
  const all = body.length > answerBytesMax ? [] : [parsed(new TextDecoder().decode(body))].flat();
  return all.every((one) => isObject(one) && ('data' in one || 'errors' in one)) ? (all as JsonObject[]) : [];
}

const hasMessage = (error: unknown): error is { readonly message: string } =>
  isObject(error) && typeof error['message'] === 'string';
const errorsOf = ({ errors }: JsonObject): readonly unknown[] => (Array.isArray(errors) ? errors : []);
const rootsOf = ({ data }: JsonObject): readonly unknown[] => (isObject(data) ? Object.values(data) : []);

function isRefusal(error: unknown, { isSingle, mayWrite }: GraphqlRequest): boolean {
  const { extensions, path } = isObject(error) ? error : ({} as JsonObject);
  const code = isObject(extensions) ? extensions['code'] : undefined;
  if (code === 'PERSISTED_QUERY_NOT_FOUND') return true;
  // An error below the root field comes after the mutation has run, even if its null has spread up to the root.
  const isAtRoot = !Array.isArray(path) || path.length <= 1;
  return refusals.includes(code) && (!mayWrite || (isSingle && isAtRoot));
}

const resultOf = (response: JsonObject): readonly string[] => [
  ...rootsOf(response).map(typeOf),
  errorsOf(response).length > 0 ? 'errors' : '',
];

/** Where the caller hasn't asked for `__typename`, the members of a union still differ in their fields. */
function typeOf(root: unknown): string {
  if (!isObject(root)) return root === null || root === false ? String(root) : '';
  // The keys of a JSON scalar may be ids.
  const fields = Object.keys(root).filter((key) => /^[_a-z]{1,40}$/i.test(key));
  const { __typename: type } = root;
  // Many schemas report failures in a list such as `userErrors`.
  const lists = fields.filter((key) => /errors$/i.test(key) && Array.isArray(root[key]) && root[key].length > 0);
  return [isName(type) ? type : `{${fields.join(' ')}}`, ...lists].join(' with ');
}
