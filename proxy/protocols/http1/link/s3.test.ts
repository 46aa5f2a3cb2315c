import { expect, test } from 'vitest';
import type { FaultAction } from '../../../../core/contracts/links.ts';
import type { ObjectEvent } from '../../../../core/contracts/objects.ts';
import { callTcp, openPlane, readAll, serveHttp } from './test-support/index.ts';

const scope = (service: string): string => `tester/20260101/us-east-1/${service}/aws4_request`;
const signedFor = (service: string): string => `AWS4-HMAC-SHA256 Credential=${scope(service)}, Signature=0`;

interface Exchange {
  readonly line: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  /** 0: the server ends the connection instead. */
  readonly status?: number;
  readonly result?: string;
  readonly action?: FaultAction;
}

async function eventsOf(exchange: Exchange, records = 1): Promise<readonly ObjectEvent[]> {
  const { line, headers, body = '', status = 200, result = '', action } = exchange;
  const proxy = openPlane();
  const server = await serveHttp((request, response) => {
    void readAll(request).then(() => (status === 0 ? response.destroy() : response.writeHead(status).end(result)));
  });
  const events: ObjectEvent[] = [];
  proxy.plane.onTraffic((_record, _mail, objects = []) => events.push(...objects));
  proxy.plane.addRule({ id: 'fault', decide: () => action });
  const all = { host: 'callee:9000', authorization: signedFor('s3'), 'content-length': body.length, ...headers };
  const lines = Object.entries(all).map(([name, value]) => `${name}: ${value}\r\n`);
  const { socket } = await callTcp(await proxy.edgeTo(server.port));
  socket.write(`${line} HTTP/1.1\r\n${lines.join('')}\r\n${body}`);
  await proxy.recorded(records);
  return events;
}

const put = { line: 'PUT /files/a%20b', body: 'abc' };
const stored = { does: 'put', object: 'files/a b', content: { size: 3 }, isInDoubt: false };
const unsigned = { authorization: 'Bearer token' };
const copy = { line: 'PUT /files/a%20b', headers: { 'x-amz-copy-source': '/drafts/c%20d' } };
const failure = '<Error><Code>InternalError</Code></Error>';

test.each<[string, Exchange]>([
  ['with the bucket in the path', put],
  ['with the bucket before the name of the node', { ...put, line: 'PUT /a%20b', headers: { host: 'files.callee' } }],
  ['with the bucket before `s3`', { ...put, line: 'PUT /a%20b', headers: { host: 'files.s3.eu.cloud.example' } }],
  ['signed by version 2', { ...put, headers: { authorization: 'AWS tester:c2lnbg==' } }],
  ['presigned', { ...put, line: `${put.line}?X-Amz-Credential=${encodeURIComponent(scope('s3'))}`, headers: unsigned }],
  ['presigned by version 2', { ...put, line: `${put.line}?AWSAccessKeyId=tester&Signature=0`, headers: unsigned }],
  [
    'in signed chunks',
    {
      ...put,
      headers: { 'x-amz-content-sha256': 'STREAMING-AWS4-HMAC-SHA256-PAYLOAD' },
      body: '2;chunk-signature=0\r\nab\r\n1;chunk-signature=0\r\nc\r\n0;chunk-signature=0\r\n\r\n',
    },
  ],
  ['whose response is lost', { ...put, action: { label: 'lost', does: 'lose-response' } }],
])('reads a PUT %s', async (_, exchange) => {
  expect(await eventsOf(exchange)).toEqual([stored]);
});

test.each<[string, Exchange]>([
  ['an unsigned PUT', { ...put, headers: unsigned }],
  ['a PUT to another service of AWS', { ...put, headers: { authorization: signedFor('lambda') } }],
  ['a PUT that is refused', { ...put, status: 403 }],
  ['a PUT that never arrives', { ...put, action: { label: 'lost', does: 'refuse' } }],
  [
    'a PUT that a fault answers',
    { ...put, action: { label: 'error', does: 'answer', response: { status: 503, headers: {}, body: '' } } },
  ],
  ['a PUT of tags', { ...put, line: `${put.line}?tagging` }],
  ['a new bucket', { line: 'PUT /files', body: '<CreateBucketConfiguration></CreateBucketConfiguration>' }],
  ['a copy that fails after its 200', { ...copy, result: failure }],
  ['a multipart upload that fails after its 200', { line: 'POST /files/a?uploadId=7', result: failure }],
])('%s changes no object', async (_, exchange) => {
  expect(await eventsOf(exchange)).toEqual([]);
});

test.each([0, 500])('a PUT is in doubt after the status %d', async (status) => {
  expect(await eventsOf({ ...put, status })).toEqual([{ ...stored, isInDoubt: true }]);
});

test('reads a second delivery too', async () => {
  const action = { label: 'again', does: 'repeat', when: 'afterwards' } as const;
  expect(await eventsOf({ ...put, action }, 2)).toEqual([stored, stored]);
});

test('a copy names its source', async () => {
  expect(await eventsOf(copy)).toEqual([{ ...stored, content: { source: 'drafts/c d' } }]);
});

test('DeleteObjects deletes the keys for which its response has no error', async () => {
  const body = '<Delete><Object><Key>a&amp;b&#x21;</Key></Object><Object><Key>locked</Key></Object></Delete>';
  const result = '<DeleteResult><Error><Key>locked</Key><Code>AccessDenied</Code></Error></DeleteResult>';
  expect(await eventsOf({ line: 'POST /files?delete', body, result })).toEqual([
    { does: 'delete', object: 'files/a&b!', isInDoubt: false },
  ]);
});
