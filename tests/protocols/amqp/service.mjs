// The set of ../brokers/set-service.mjs on RabbitMQ. Publisher and consumer have a connection each.
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from 'amqplib';
import { handle, serve } from '../brokers/set-service.mjs';

const open = () => connect('amqp://broker', { noDelay: true }).catch(() => sleep(100).then(open));

const publisher = await (await open()).createConfirmChannel();
await publisher.assertQueue('elements');

function publish(text) {
  publisher.sendToQueue('elements', Buffer.from(text));
  return publisher.waitForConfirms();
}

await serve('0.0.0.0', 8080, publish, async () => {
  const connection = await open();
  const channel = await connection.createChannel();
  const consuming = channel.consume('elements', (message) => {
    handle(message.content.toString());
    channel.ack(message);
  });
  await Promise.all([consuming, once(connection, 'close')]);
});
