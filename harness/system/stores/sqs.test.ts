import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import type { FaultPlane } from '../../../core/contracts/links.ts';
import type { TrafficRecord } from '../../../core/evidence/index.ts';
import { sqsReader } from './sqs.ts';

const key = 'http://queue.example/1/orders';

/** A queue that hides a message for 30 s, and delivers it twice at most. Times are in seconds. */
async function openQueue() {
  let attributes = {};
  const server = createServer((_request, response) => {
    const all = Object.entries(attributes).map(([name, value]) => `<Name>${name}</Name><Value>${value}</Value>`);
    response.end(all.join(''));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => server[Symbol.asyncDispose]());
  const rules: Parameters<FaultPlane['addRule']>[0][] = [];
  const listeners: ((record: TrafficRecord) => void)[] = [];
  const plane = { addRule: rules.push.bind(rules), onTraffic: listeners.push.bind(listeners) } as never;
  const addresses = new Map([['aws', `http://127.0.0.1:${(server.address() as AddressInfo).port}`]]);
  let now = 0;
  const reader = sqsReader(plane, String, addresses, () => now);
  rules[0]?.read?.({ protocol: 'http1', isPoll: true, edge: { to: 'aws' }, key, headers: {} } as never, Buffer.of());
  const tell = (at: number, record: Partial<TrafficRecord>): void => {
    now = at * 1e9;
    listeners[0]?.({ key, from: 'worker', to: 'aws', status: 200, endedAt: now, ...record } as TrafficRecord);
  };
  return {
    tell,
    deliver: (at: number, id: string): void => tell(at, { purpose: 'delivery', messages: [id], receipts: [id] }),
    age: (id: string) => reader.age([{ table: '', key: id, isJob: true }]),
    async dueAt(at: number, visible: number, invisible: number) {
      now = at * 1e9;
      attributes = {
        ApproximateNumberOfMessages: visible,
        ApproximateNumberOfMessagesNotVisible: invisible,
        VisibilityTimeout: 30,
        RedrivePolicy: '{"maxReceiveCount":2}',
      };
      return Object.fromEntries((await reader.held?.())?.map((one) => [one.key, one.due]) ?? []);
    },
  };
}

it('takes the message that was delivered first for the visible one', async () => {
  const { deliver, dueAt } = await openQueue();
  deliver(0, 'a');
  deliver(20, 'b');
  expect(await dueAt(40, 1, 1)).toEqual({ a: 'now', b: 'later' });
});

it.each([
  ['extends the first', 'a', 600_000, 60],
  ['gives the second back', 'b', 0, 3],
])('follows a worker that %s', async (_, id, ms, at) => {
  const { deliver, tell, dueAt } = await openQueue();
  deliver(0, 'a');
  deliver(1, 'b');
  tell(2, { purpose: 'idle', messages: [id], invisibleMs: [ms] });
  expect(await dueAt(at, 1, 1)).toEqual({ a: 'later', b: 'now' });
});

it('knows which message it has made due itself', async () => {
  const { deliver, age, dueAt } = await openQueue();
  deliver(0, 'a');
  deliver(1, 'b');
  await age('b');
  expect(await dueAt(2, 1, 1)).toEqual({ a: 'later', b: 'now' });
});

it('takes the message that has had all its deliveries for the dead letter', async () => {
  const { deliver, dueAt } = await openQueue();
  deliver(0, 'b');
  deliver(1, 'a');
  deliver(31, 'b');
  expect(await dueAt(70, 1, 0)).toEqual({ a: 'now' });
});

it('calls none due if one has gone to a poll that no proxy saw', async () => {
  const { deliver, dueAt } = await openQueue();
  deliver(0, 'a');
  deliver(1, 'b');
  expect(await dueAt(40, 1, 1)).toEqual({ a: 'later', b: 'later' });
});
