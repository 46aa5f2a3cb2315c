/** Looks into the body of a request where only that tells what it is: in GraphQL, and in some calls of AWS. */
import { type AwsRequest, awsRequestIn, needsBody } from '../../../aws/index.ts';
import { type GraphqlRequest, graphqlIn, mayBecomeGraphql, requestBytesMax } from '../../../graphql/index.ts';
import { createBodyReader } from './framing/body.ts';
import type { RequestHead } from './framing/head.ts';

export interface Operation {
  readonly graphql?: GraphqlRequest | undefined;
  readonly aws?: AwsRequest | undefined;
  /** The rest of the body may tell more, and its caller is about to send that. */
  readonly isUndecided?: boolean;
}

const noBytes = Buffer.alloc(0);

/** The body begins at `from`. */
export function operationAt(head: RequestHead, bytes: Buffer, from: number): Operation {
  if (head.body.kind === 'none') return { graphql: graphqlIn(head) };
  const isOfAws = needsBody(head);
  const isTooLong = head.body.kind === 'length' && head.body.bytes > requestBytesMax;
  if (!isOfAws && (isTooLong || !mayBecomeGraphql(head, noBytes))) return { aws: awsRequestIn(head, '') };
  const [reader, parts] = [createBodyReader(head.body), [] as Buffer[]];
  const end = reader.read(bytes, from, (part) => parts.push(part));
  const body = parts.length > 1 ? Buffer.concat(parts) : (parts[0] ?? noBytes);
  const waitsForConsent = head.headers['expect'] !== undefined && body.length === 0;
  const isOpen = reader.state === 'open' && end - from <= requestBytesMax && !waitsForConsent;
  if (isOfAws) return { aws: awsRequestIn(head, body.toString()), isUndecided: isOpen };
  return reader.state === 'complete'
    ? { graphql: graphqlIn(head, body) }
    : { isUndecided: isOpen && mayBecomeGraphql(head, body) };
}
