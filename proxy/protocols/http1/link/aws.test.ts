import { expect, test } from 'vitest';
import type { TrafficRecord } from '../../../../core/evidence/index.ts';
import { idLengths } from '../../../../core/evidence/journeys.ts';
import { callTcp, openPlane, readAll, serveHttp } from './test-support/index.ts';

interface Call {
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
  readonly result: string;
}

const signedFor = (service: string): string =>
  `AWS4-HMAC-SHA256 Credential=tester/20260101/us-east-1/${service}/aws4_request, Signature=0`;
const QueueUrl = 'http://queue.example/123456789012/orders';

const inJson = (target: string, parameters: object, result: object = {}): Call => ({
  headers: { 'x-amz-target': target },
  body: JSON.stringify(parameters),
  result: JSON.stringify(result),
});
const inQuery = (service: string, parameters: Record<string, string>, result = '<Response/>'): Call => ({
  headers: { authorization: signedFor(service), 'content-type': 'application/x-www-form-urlencoded' },
  body: String(new URLSearchParams(parameters)),
  result,
});

async function recordsOf(...calls: readonly Call[]): Promise<readonly TrafficRecord[]> {
  const proxy = openPlane({ idPrefix: 'qk3f9a2m' });
  const results = calls.map(({ result }) => result);
  const server = await serveHttp((request, response) => {
    void readAll(request).then(() => response.end(results.shift()));
  });
  const { socket } = await callTcp(await proxy.edgeTo(server.port));
  for (const [at, { headers, body }] of calls.entries()) {
    const all = { host: 'callee', 'content-length': body.length, ...headers };
    const lines = Object.entries(all).map(([name, value]) => `${name}: ${value}\r\n`);
    socket.write(`POST / HTTP/1.1\r\n${lines.join('')}\r\n${body}`);
    await proxy.recorded(at + 1);
  }
  return proxy.records;
}

/** The body of a message from SNS has an id of its own. */
const Body = '{"MessageId":"of-sns"}';
const protocols = {
  JSON: [
    inJson('AmazonSQS.SendMessage', { QueueUrl, MessageBody: Body }),
    inJson('AmazonSQS.ReceiveMessage', { QueueUrl }, { Messages: [{ Body, MessageId: 'm1', ReceiptHandle: 'a/b' }] }),
    inJson('AmazonSQS.ChangeMessageVisibility', { QueueUrl, ReceiptHandle: 'a/b' }),
    inJson('AmazonSQS.DeleteMessageBatch', { QueueUrl, Entries: [{ ReceiptHandle: 'a/b' }] }),
    inJson('AmazonSQS.ReceiveMessage', { QueueUrl }),
  ],
  query: [
    inQuery('sqs', { Action: 'SendMessage', QueueUrl, MessageBody: Body }),
    inQuery(
      'sqs',
      { Action: 'ReceiveMessage', QueueUrl },
      `<Message><Body>${Body}</Body><MessageId>m1</MessageId><ReceiptHandle>a&amp;b</ReceiptHandle></Message>`,
    ),
    inQuery('sqs', { Action: 'ChangeMessageVisibility', QueueUrl, ReceiptHandle: 'a&b' }),
    inQuery('sqs', { Action: 'DeleteMessageBatch', QueueUrl, 'DeleteMessageBatchRequestEntry.1.ReceiptHandle': 'a&b' }),
    inQuery('sqs', { Action: 'ReceiveMessage', QueueUrl }),
  ],
};

test.each(Object.entries(protocols))('follows a message of SQS in the %s protocol', async (_, calls) => {
  const records = await recordsOf(...calls);
  expect(records.map(({ name, purpose = 'work', messages }) => [name, purpose, messages])).toEqual([
    ['SendMessage orders', 'work', undefined],
    ['ReceiveMessage orders', 'delivery', ['m1']],
    ['ChangeMessageVisibility orders', 'idle', ['m1']],
    ['DeleteMessageBatch orders', 'ack', ['m1']],
    ['ReceiveMessage orders', 'idle', undefined],
  ]);
  expect(records.map(({ published }) => published?.length)).toEqual([1, undefined, undefined, undefined, undefined]);
});

const [first, second] = ['qk3f9a2m'.padEnd(idLengths.key, 'a'), 'qk3f9a2m'.padEnd(idLengths.key, 'b')];
const failedInXml = '<BatchResultErrorEntry><Id>1</Id></BatchResultErrorEntry>';
const halfFailed = { Successful: [{ Id: '2' }], Failed: [{ Id: '1', Code: 'InternalError' }] };
const Entries = [first, second].map((key, at) => ({ MessageBody: JSON.stringify({ Id: key }), Id: String(at + 1) }));
const entriesOf = (prefix: string, name: string, values: readonly string[]): Record<string, string> =>
  Object.fromEntries(
    values.flatMap((value, at) => [
      [`${prefix}.${at + 1}.Id`, String(at + 1)],
      [`${prefix}.${at + 1}.${name}`, value],
    ]),
  );

test.each([
  ['JSON', inJson('AmazonSQS.SendMessageBatch', { QueueUrl, Entries }, halfFailed)],
  [
    'the query protocol',
    inQuery(
      'sqs',
      { Action: 'SendMessageBatch', QueueUrl, ...entriesOf('Entry', 'MessageBody', [first, second]) },
      `<Result>${failedInXml}<SendMessageBatchResultEntry><Id>2</Id></SendMessageBatchResultEntry></Result>`,
    ),
  ],
  [
    'SNS',
    inQuery(
      'sns',
      { Action: 'PublishBatch', TopicArn: 'arn:orders', ...entriesOf('Entries.member', 'Message', [first, second]) },
      '<Result><Failed><member><Id>1</Id></member></Failed><Successful><member><Id>2</Id></member></Successful></Result>',
    ),
  ],
])('publishes no entry of a batch that has failed: %s', async (_, call) => {
  expect(await recordsOf(call)).toMatchObject([
    { effect: 'applied', published: [{ topic: 'orders', journeys: [second] }] },
  ]);
});

test('publishes each entry of a batch, and has no effect if all have failed', async () => {
  const results = [{ Successful: [{ Id: '1' }, { Id: '2' }], Failed: [] }, { Failed: [{ Id: '1' }, { Id: '2' }] }];
  const records = await recordsOf(
    ...results.map((result) => inJson('AmazonSQS.SendMessageBatch', { QueueUrl, Entries }, result)),
  );
  expect(records.map(({ effect, published }) => [effect, published?.map(({ journeys }) => journeys)])).toEqual([
    ['applied', [[first], [second]]],
    ['none', []],
  ]);
});

test('deletes or hides no message whose entry has failed', async () => {
  const Messages = ['a', 'b'].map((ReceiptHandle, at) => ({ MessageId: `m${at + 1}`, ReceiptHandle }));
  const hiding = ['a', 'b'].map((ReceiptHandle, at) => ({ Id: String(at + 1), ReceiptHandle, VisibilityTimeout: at }));
  const records = await recordsOf(
    inJson('AmazonSQS.ReceiveMessage', { QueueUrl, VisibilityTimeout: 5 }, { Messages }),
    inJson('AmazonSQS.ChangeMessageVisibilityBatch', { QueueUrl, Entries: hiding }, halfFailed),
    inQuery(
      'sqs',
      { Action: 'DeleteMessageBatch', QueueUrl, ...entriesOf('Entry', 'ReceiptHandle', ['a', 'b']) },
      `<Result>${failedInXml}<DeleteMessageBatchResultEntry><Id>2</Id></DeleteMessageBatchResultEntry></Result>`,
    ),
  );
  expect(records.map(({ messages, invisibleMs }) => [messages, invisibleMs])).toEqual([
    [
      ['m1', 'm2'],
      [5000, 5000],
    ],
    [['m2'], [1000]],
    [['m2'], undefined],
  ]);
});

test('takes a publish of SNS for a message only if it has a topic', async () => {
  const records = await recordsOf(
    inQuery('sns', { Action: 'Publish', TopicArn: 'arn:aws:sns:us-east-1:123456789012:paid' }),
    inQuery('sns', { Action: 'Publish', PhoneNumber: '+15550100' }),
  );
  expect(records.map(({ name, published }) => [name, published])).toEqual([
    ['Publish paid', [{ topic: 'paid' }]],
    ['Publish', undefined],
  ]);
});

test('names other calls of AWS by their operation, and no other form', async () => {
  const form = {
    ...inQuery('ses', { Action: 'Pay' }),
    headers: { 'content-type': 'application/x-www-form-urlencoded' },
  };
  const records = await recordsOf(
    inJson('DynamoDB_20120810.PutItem', {}),
    inQuery('ses', { Action: 'SendEmail' }),
    form,
  );
  expect(records.map(({ name }) => name)).toEqual(['PutItem', 'SendEmail', 'POST /']);
});
