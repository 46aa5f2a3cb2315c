// Does with nats.js what client.py does with nats-py, and prints what it saw as JSON: client.mjs ACTION PORT STREAM
import { jetstreamManager } from '@nats-io/jetstream';
import { connect } from '@nats-io/transport-node';

const [action, port, stream] = process.argv.slice(2);
const connection = await connect({ servers: `127.0.0.1:${port}`, reconnect: false, user: 'shop', pass: 'secret' });
const manager = await jetstreamManager(connection);
const jetstream = manager.jetstream();
await manager.streams.add({ name: stream, subjects: [`${stream}.>`] });
const failed = () => false;

async function pull() {
  await manager.consumers.add(stream, { durable_name: 'pulling', ack_policy: 'explicit', ack_wait: 1e9 });
  const consumer = await jetstream.consumers.get(stream, 'pulling');
  return () => consumer.next({ expires: 20_000 });
}

async function tour() {
  const news = connection.subscribe('news', { max: 1 });
  connection.publish('news', 'a');
  const seen = [(await news[Symbol.asyncIterator]().next()).value];
  connection.subscribe('prices.*', { callback: (_error, message) => message.respond('b') });
  seen.push(await connection.request('prices.17', ''));
  await connection.request('missing', '').catch(failed);
  connection.subscribe('silent', { callback: () => undefined });
  await connection.request('silent', '', { timeout: 200 }).catch(failed);

  await jetstream.publish(`${stream}.17.paid`, 'c', { msgID: 'event-c' });
  await jetstream.publish(`${stream}.17.paid`, 'c', { msgID: 'event-c' });
  await jetstream.publish(`${stream}.18.paid`, 'refused', { expect: { lastSequence: 7 } }).catch(failed);
  const next = await pull();
  seen.push(await next());
  seen.at(-1).nak();
  seen.push(await next());
  await seen.at(-1).ackAck();

  await manager.consumers.add(stream, { durable_name: 'pushed', ack_policy: 'explicit', deliver_subject: '_INBOX.p' });
  const pushed = await (await jetstream.consumers.getPushConsumer(stream, 'pushed')).consume();
  for await (const message of pushed) {
    seen.push(message);
    message.ack();
    break;
  }
  await connection.flush();
  return seen.map((message) => message.string());
}

function publish() {
  const numbers = Array.from({ length: 30 }, (_, number) => String(number));
  return Promise.all(numbers.map((id) => jetstream.publish(`${stream}.new`, id, { msgID: id }).then(Boolean, failed)));
}

async function drain() {
  const { state } = await manager.streams.info(stream);
  const stored = Array.from({ length: state.messages }, (_, at) => manager.streams.getMessage(stream, { seq: at + 1 }));
  return (await Promise.all(stored)).map((message) => message.string());
}

/** Takes the first message, and tells whether the connection outlived its ack. */
async function consume() {
  await manager.consumers.add(stream, {
    durable_name: 'one',
    ack_policy: 'explicit',
    ack_wait: 1e9,
    max_ack_pending: 1,
  });
  const message = await (await jetstream.consumers.get(stream, 'one')).next({ expires: 20_000 });
  return [message.string(), await message.ackAck({ timeout: 3000 }).catch(failed)];
}

console.log(JSON.stringify(await { tour, publish, drain, consume }[action]()));
await connection.close();
