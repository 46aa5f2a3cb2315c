import { expect, test } from 'vitest';
import type { TrafficRecord } from '../../../../core/evidence/index.ts';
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
