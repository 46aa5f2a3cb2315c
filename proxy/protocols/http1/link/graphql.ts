/** Looks into the body of a request, where it may be GraphQL. */
import { type GraphqlRequest, graphqlIn, mayBecomeGraphql, requestBytesMax } from '../../../graphql/index.ts';
import { createBodyReader } from './framing/body.ts';
import type { RequestHead } from './framing/head.ts';

const noBytes = Buffer.alloc(0);

/** The body begins at `from`. `undecided`: only the rest of it can tell, and its caller is about to send that. */
export function graphqlAt(head: RequestHead, bytes: Buffer, from: number): GraphqlRequest | 'undecided' | undefined {
  if (head.body.kind === 'none') return graphqlIn(head);
  if (!mayBecomeGraphql(head, noBytes)) return undefined;
  if (head.body.kind === 'length' && head.body.bytes > requestBytesMax) return undefined;
  const [reader, parts] = [createBodyReader(head.body), [] as Buffer[]];
  const end = reader.read(bytes, from, (part) => parts.push(part));
  const body = parts.length > 1 ? Buffer.concat(parts) : (parts[0] ?? noBytes);
  if (reader.state === 'complete') return graphqlIn(head, body);
  const waitsForConsent = head.headers['expect'] !== undefined && body.length === 0;
  const isOpen = reader.state === 'open' && end - from <= requestBytesMax && !waitsForConsent;
  return isOpen && mayBecomeGraphql(head, body) ? 'undecided' : undefined;
}
