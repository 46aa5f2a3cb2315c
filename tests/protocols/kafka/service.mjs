// Keeps sets as events in Kafka. A consumer adds each element, and a request is answered when it has done so.
// The careless mode handles every delivery. The careful one skips offsets that it has handled.
import { EventEmitter, once } from 'node:events';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { Kafka, logLevel, Partitioners } from 'kafkajs';

const { BROKER, MODE } = process.env;
const kafka = new Kafka({ brokers: [BROKER], logLevel: logLevel.ERROR, retry: { retries: 100, maxRetryTime: 500 } });
const topic = 'elements';
const elements = [];
const handled = new EventEmitter();
let nextOffset = 0;

const admin = kafka.admin();
await admin.connect();
await admin.createTopics({ topics: [{ topic }], waitForLeaders: false });
while (!(await admin.fetchTopicOffsets(topic).catch(() => false))) await setTimeout(100);
await admin.disconnect();

const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
await producer.connect();
const consumer = kafka.consumer({ groupId: 'sets', maxWaitTimeInMs: 200 });
await consumer.subscribe({ topic, fromBeginning: true });
await consumer.run({
  eachMessage: async ({ message: { offset, value } }) => {
    if (MODE === 'careful' && Number(offset) < nextOffset) return;
    nextOffset = Number(offset) + 1;
    elements.push(JSON.parse(value));
    handled.emit(String(value));
  },
});

async function handle(request) {
  const key = request.url.split('/')[2];
  if (request.method === 'GET') return { values: elements.filter((one) => one.key === key).map(({ value }) => value) };
  const value = JSON.stringify({ key, value: (await json(request)).value });
  await Promise.all([once(handled, value), producer.send({ topic, messages: [{ key, value }] })]);
  return {};
}

createServer((request, response) =>
  handle(request).then(
    (body) => response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(body)),
    () => response.writeHead(503).end(),
  ),
).listen(8080);
