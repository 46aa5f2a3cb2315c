/**
 * Recognises a persisted query, which has an id in place of its document: Apollo's `extensions.persistedQuery`, the
 * `documentId` of GraphQL over HTTP, and the `doc_id` or `id` of Relay. `variables` are optional in all of them.
 */
import type { RequestView } from '../../core/contracts/links.ts';
import { isName, isObject, type JsonObject } from './json.ts';

interface Persisted {
  /** Its beginning. */
  readonly id: string;
  /** `false`: it may as well be REST, such as a request to fill in a template. */
  readonly isCertain: boolean;
}

type Head = Pick<RequestView, 'path' | 'headers'>;

const parameterNames: readonly string[] = 'query operationName variables extensions documentId doc_id id'.split(' ');
/** The only prefix that the specification defines. */
const prefixed = /^sha256:[\da-f]{64}$/;
/** MD5, SHA-1 or SHA-256, as compilers of queries make them. */
const hash = /^(?:[\da-f]{32}|[\da-f]{40}|[\da-f]{64})$/;
const uuidWithoutDashes = /^.{12}4.{3}[89ab].{15}$/;

export const isForGraphql = ({ path, headers }: Head): boolean =>
  /^[^?]*\/(?:graphql|gql)(?:\.json)?\/?(?:\?|$)/i.test(path) || /graphql-response/i.test(headers['accept'] ?? '');

export function persistedIn(parameters: JsonObject, head: Head): Persisted | undefined {
  const { extensions, documentId, doc_id, id, operationName, variables } = parameters;
  const automatic = isObject(extensions) ? extensions['persistedQuery'] : undefined;
  if (isObject(automatic)) return withId(automatic['sha256Hash'], true);
  const hasVariables = variables !== undefined;
  if (!hasVariables && !Object.keys(parameters).every((name) => parameterNames.includes(name))) return undefined;
  const given = documentId ?? doc_id;
  // Any JSON may have an `id`.
  if (typeof given !== 'string')
    return isForGraphql(head) || (isName(operationName) && hasVariables) ? withId(id, true) : undefined;
  const isCompiled = hasVariables && hash.test(given) && !uuidWithoutDashes.test(given);
  return withId(given, isForGraphql(head) || isName(operationName) || prefixed.test(given) || isCompiled);
}

function withId(given: unknown, isCertain: boolean): Persisted | undefined {
  const id = typeof given === 'string' ? /\w{1,8}/.exec(given.replace(/^sha256:/, ''))?.[0] : undefined;
  return id === undefined ? undefined : { id, isCertain };
}
