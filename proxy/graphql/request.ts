/** Finds the operations of GraphQL in an HTTP request, and names them: `mutation addPaymentToOrder`. */
import { createRequire } from 'node:module';
import type { DocumentNode, FieldNode, OperationDefinitionNode } from 'graphql';
import type { RequestView } from '../../core/contracts/links.ts';
import { isName, isObject, type JsonObject, parsed } from './json.ts';
import { isForGraphql, persistedIn } from './persisted.ts';

export interface GraphqlRequest {
  /**
   * Of a batch, the writes come first. So a name that begins with `query` is a read. `undefined`: the request may as
   * well be REST, so it keeps its name in HTTP, and only its response can show that it is GraphQL.
   */
  readonly name: string | undefined;
  readonly mayWrite: boolean;
  /** It has one root field, so no other can have taken effect when that one fails. */
  readonly isSingle: boolean;
}

type Head = Pick<RequestView, 'method' | 'path' | 'headers'>;

/** A larger request is plain HTTP. */
export const requestBytesMax = 256 * 1024;
const namedMax = 3;
/** Enough of a body to hold its first key. */
const beginningBytes = 128;

const graphqlTypes = /^application\/(?:json|graphql\+json|(graphql))\s*(?:;|$)/i;
const firstKey = /^\s*(?:\[\s*)?\{\s*"(?:query|operationName|variables|extensions|documentId|doc_id|id)"/;
const beforeFirstKey = /^\s*(?:\[\s*)?(?:\{\s*(?:"\w*)?)?$/;
const beginningOfDocument = /^\s*(?:[{#]|(?:query|mutation|subscription|fragment)\b)/;

const require = createRequire(import.meta.url);
/** Loaded when first needed, and at once, because a proxy decides about a request in the turn in which it arrives. */
let parser: typeof import('graphql/language/parser.js') | undefined;

/** Could a request whose body begins so be GraphQL? It spares all other requests the cost of parsing. */
export function mayBecomeGraphql({ method, headers }: Head, body: Buffer): boolean {
  const type = method === 'POST' ? graphqlTypes.exec(headers['content-type'] ?? '') : null;
  if (type === null) return false;
  const beginning = body.toString('latin1', 0, beginningBytes);
  return type[1] !== undefined || firstKey.test(beginning) || beforeFirstKey.test(beginning);
}

/** `undefined`: it is no GraphQL. */
export function graphqlIn(head: Head, body: string | Uint8Array = ''): GraphqlRequest | undefined {
  const operations = parametersIn(head, body).map((one) => (isObject(one) ? operationIn(one, head) : undefined));
  if (!operations.every((one) => one !== undefined)) return undefined;
  if (operations.length <= 1) return operations[0];
  const inOrder = operations.toSorted((a, b) => Number(b.mayWrite) - Number(a.mayWrite));
  const names = [...new Set(inOrder.map(({ name }) => name))];
  const shown = [...names.slice(0, namedMax), ...(names.length > namedMax ? ['…'] : [])];
  return {
    name: names.includes(undefined) ? undefined : shown.join(', '),
    mayWrite: operations.some(({ mayWrite }) => mayWrite),
    isSingle: false,
  };
}

/** One object for each operation. */
function parametersIn(head: Head, body: string | Uint8Array): readonly unknown[] {
  if (head.method === 'GET') {
    if (!/[?&](?:query|extensions|documentId|doc_id)=/.test(head.path)) return [];
    const search = new URLSearchParams(head.path.slice(head.path.indexOf('?')));
    return [{ ...Object.fromEntries(search), extensions: parsed(search.get('extensions') ?? '') }];
  }
  if (body.length === 0 || body.length > requestBytesMax) return [];
  const bytes = Buffer.isBuffer(body) ? body : Buffer.from(body);
  if (!mayBecomeGraphql(head, bytes)) return [];
  const text = bytes.toString();
  if (graphqlTypes.exec(head.headers['content-type'] ?? '')?.[1] !== undefined) return [{ query: text }];
  const mayBeGraphql = /"(?:query|operationName|extensions|documentId|doc_id)"/.test(text) || isForGraphql(head);
  return mayBeGraphql ? [parsed(text)].flat() : [];
}

function operationIn(parameters: JsonObject, head: Head): GraphqlRequest | undefined {
  const { query, operationName } = parameters;
  const name = isName(operationName) ? operationName : undefined;
  if (typeof query === 'string' && query !== '') {
    if (!beginningOfDocument.test(query)) return undefined;
    const operation = definitionIn(query, name);
    if (operation !== undefined) return describe(operation);
    if (name === undefined) return undefined;
    return named(new RegExp(`\\b(query|mutation|subscription)\\s+${name}\\b`).exec(query)?.[1] ?? 'operation', name);
  }
  const persisted = persistedIn(parameters, head);
  if (persisted === undefined) return undefined;
  // Only the server has the document. It refuses a mutation by GET, but by POST this may be anything.
  const request = named(head.method === 'GET' ? 'query' : 'operation', name ?? persisted.id);
  return persisted.isCertain ? request : { ...request, name: undefined };
}

const named = (type: string, name: string, isSingle = false): GraphqlRequest => ({
  name: `${type} ${name}`,
  mayWrite: type !== 'query' && type !== 'subscription',
  isSingle,
});

function describe({ operation, name, selectionSet: { selections } }: OperationDefinitionNode): GraphqlRequest {
  const field = selections.find((one): one is FieldNode => one.kind === 'Field');
  const isSingle = field !== undefined && selections.length === 1;
  return named(operation, (name ?? field?.name)?.value.slice(0, 100) ?? '…', isSingle);
}

/** The operation that a server would execute. */
function definitionIn(query: string, name: string | undefined): OperationDefinitionNode | undefined {
  parser ??= require('graphql/language/parser.js') as NonNullable<typeof parser>;
  let document: DocumentNode;
  try {
    document = parser.parse(query, { noLocation: true });
  } catch {
    return undefined;
  }
  const operations = document.definitions.filter(
    (one): one is OperationDefinitionNode => one.kind === 'OperationDefinition',
  );
  return operations.length === 1 ? operations[0] : operations.find((one) => name && one.name?.value === name);
}
