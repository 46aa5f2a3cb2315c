// Publishes each order to Kafka, and a consumer charges for it. Only the careful mode sends an idempotency key.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { Kafka, logLevel, Partitioners } from 'kafkajs';

const { BROKER, MODE } = process.env;
const kafka = new Kafka({ brokers: [BROKER], logLevel: logLevel.ERROR, retry: { retries: 100, maxRetryTime: 500 } });
const topic = 'orders';

const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
await producer.connect();
const consumer = kafka.consumer({
  groupId: 'billing',
  maxWaitTimeInMs: 500,
  sessionTimeout: 6000,
  heartbeatInterval: 1000,
});
// The first request creates the topic, and fails.
while (await consumer.subscribe({ topic, fromBeginning: true }).catch(() => true)) await setTimeout(100);
await consumer.run({
  eachMessage: async ({ message: { value } }) => {
    const headers = MODE === 'careful' ? { 'Idempotency-Key': String(value) } : {};
    // KafkaJS stops for good at a TypeError, which is what `fetch` throws.
    const { ok } = await fetch('http://pay.example/charges', { method: 'POST', headers, body: value }).catch(
      () => ({}),
    );
    if (!ok) throw new Error('the charge has failed');
  },
});

createServer(async (request, response) => {
  if (request.method === 'POST') await producer.send({ topic, messages: [{ value: await text(request) }] });
  response.end();
}).listen(8080);
