// Does with amqplib what client.py does with pika, and prints what it saw as JSON: client.mjs ACTION PORT QUEUE
import { connect } from 'amqplib';

const [action, port, queue] = process.argv.slice(2);
const connection = await connect({ hostname: '127.0.0.1', port: Number(port) }, { noDelay: true });
connection.on('error', () => undefined);
const plain = await connection.createChannel();
await plain.assertQueue(queue, { durable: true });

const confirmed = (channel, exchange, key, text, options) =>
  new Promise((resolve) => channel.publish(exchange, key, Buffer.from(text), options, (error) => resolve(!error)));

/** amqplib has no functions for transactions. */
const transactionMethod = (channel, id) => channel.rpc(90 * 0x10000 + id, {}, 90 * 0x10000 + id + 1);

async function tour() {
  plain.sendToQueue(queue, Buffer.from('a'));
  await plain.checkQueue(queue);
  const confirming = await connection.createConfirmChannel();
  await confirmed(confirming, '', queue, 'b', { persistent: true, messageId: 'event-b' });
  await confirmed(confirming, 'amq.topic', 'order.17.paid', 'returned', { mandatory: true });
  const seen = [await plain.get(queue), await plain.get(queue)];
  plain.ack(seen[1], true);
  await plain.get(queue);

  const atomic = await connection.createChannel();
  await transactionMethod(atomic, 10);
  atomic.sendToQueue(queue, Buffer.from('c'));
  await transactionMethod(atomic, 20);
  atomic.sendToQueue(queue, Buffer.from('rolled back'));
  await transactionMethod(atomic, 30);
  await transactionMethod(atomic, 20);

  await new Promise((resolve) =>
    plain.consume(queue, (message) => {
      seen.push(message);
      if (message.fields.redelivered) resolve(plain.ack(message));
      else plain.nack(message);
    }),
  );
  await plain.checkQueue(queue);
  confirming.on('error', () => undefined);
  await confirmed(confirming, 'missing', '', 'refused', {});
  return seen.map(({ content }) => content.toString());
}

/** All at once, so that the broker confirms several together. */
async function publish() {
  const channel = await connection.createConfirmChannel();
  const numbers = Array.from({ length: 30 }, (_, number) => String(number));
  return Promise.all(numbers.map((id) => confirmed(channel, '', queue, id, { persistent: true, messageId: id })));
}

async function drain() {
  const seen = [];
  for (;;) {
    const message = await plain.get(queue, { noAck: true });
    if (message === false) return seen;
    seen.push(message.content.toString());
  }
}

/** Takes one message, and tells whether the connection outlived its ack. */
async function consume() {
  await plain.prefetch(1);
  const message = await new Promise((resolve) => plain.consume(queue, resolve));
  plain.ack(message);
  return [message.content.toString(), await plain.checkQueue(queue).then(Boolean, () => false)];
}

/** Bodies of several frames, from several channels at once. */
async function interleave() {
  const channels = await Promise.all([1, 2, 3].map(() => connection.createConfirmChannel()));
  await Promise.all(channels.map((one, at) => confirmed(one, '', queue, String(at).repeat(3_000_000), {})));
  return (await drain()).map((text) => text === text[0].repeat(3_000_000));
}

console.log(JSON.stringify(await { tour, publish, drain, consume, interleave }[action]()));
await connection.close().catch(() => undefined);
