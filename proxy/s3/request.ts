/** Recognises a request of S3 by its signature, and tells from its head what it asks for. */
import { unescape as decode } from 'node:querystring';
import type { RequestView } from '../../core/contracts/links.ts';

type Head = Pick<RequestView, 'method' | 'path' | 'headers'>;

export interface S3Request {
  /** `prepare` begins or aborts a multipart upload, which changes no object. */
  readonly operation: 'put' | 'put-part' | 'complete' | 'prepare' | 'delete' | 'delete-many' | 'read';
  /** `bucket/key`. Of `delete-many`: what precedes each key. */
  readonly object: string;
  readonly query: URLSearchParams;
  /** Of a copy, as `bucket/key`. */
  readonly source: string | undefined;
  /** Of a copy of a range. */
  readonly rangeBytes: number | undefined;
}

/** Version 4 names the service in the scope of its credential. Only S3 has version 2 in this form. */
const signedHeader = /^AWS4-\S+ Credential=[^,]*\/s3[\w-]*\/aws4_request|^AWS [^\s:]+:\S+$/;
const signedQuery = /[?&]X-Amz-Credential=[^&]*(?:\/|%2F)s3[\w-]*(?:\/|%2F)aws4_request/i;

export function isSignedForS3({ path, headers }: Head): boolean {
  if (signedHeader.test(headers['authorization'] ?? '') || signedQuery.test(path)) return true;
  return path.includes('AWSAccessKeyId=') && !path.includes('SignatureVersion=');
}

/** `server`: the name under which the link knows it. `undefined`: it is no S3, or about no object's content. */
export function s3RequestIn(head: Head, server: string): S3Request | undefined {
  if (!isSignedForS3(head)) return undefined;
  const { method, path, headers } = head;
  const [pathname = '', search = ''] = path.split(/\?(.*)/);
  const query = new URLSearchParams(search);
  const operation = operationOf(method, query);
  if (operation === undefined) return undefined;
  const place = bucketIn(headers['host'] ?? '', server) + decode(pathname.slice(1));
  const [source] = (headers['x-amz-copy-source'] ?? query.get('x-amz-copy-source'))?.split('?') ?? [];
  const range = /^bytes=(\d+)-(\d+)$/.exec(headers['x-amz-copy-source-range'] ?? '');
  return {
    operation,
    object: operation === 'delete-many' ? place.replace(/[^/]$/, '$&/') : place,
    query,
    source: source && decode(source).replace(/^\//, ''),
    rangeBytes: range ? Number(range[2]) - Number(range[1]) + 1 : undefined,
  };
}

function operationOf(method: string, query: URLSearchParams): S3Request['operation'] | undefined {
  if (method === 'POST' && query.has('delete')) return 'delete-many';
  if (method === 'POST' && query.has('uploads')) return 'prepare';
  if (query.has('uploadId')) return ofUpload[method];
  // A parameter without a value names a subresource, such as `?acl` or `?tagging`.
  return [...query.values()].includes('') ? undefined : ofObject[method];
}

type ByMethod = Readonly<Record<string, S3Request['operation']>>;
const ofUpload: ByMethod = { PUT: 'put-part', POST: 'complete', DELETE: 'prepare' };
const ofObject: ByMethod = { PUT: 'put', DELETE: 'delete', GET: 'read', HEAD: 'read' };

/**
 * With its slash. Empty: the bucket is in the path, or else the host doesn't show where its name ends. Then the key
 * alone tells the objects apart.
 */
function bucketIn(host: string, server: string): string {
  const name = host.replace(/:\d+$/, '').toLowerCase();
  if (name.endsWith(`.${server}`)) return `${name.slice(0, -server.length - 1)}/`;
  const bucket = /^(.+)\.s3(?:[.-]|$)/.exec(name)?.[1];
  return bucket === undefined ? '' : `${bucket}/`;
}
