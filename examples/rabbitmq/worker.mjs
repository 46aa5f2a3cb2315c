// Takes messages from the queue `work`, handles each for a while, and passes it on to the queue `done`.
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from 'amqplib';

const { ACK } = process.env;
if (ACK !== 'manual' && ACK !== 'automatic') throw new Error(`ACK is ${ACK}; expected manual or automatic`);
const noAck = ACK === 'automatic';
const workMs = 200;

/** Absent while the broker can't be reached. */
let current;
let inHand = 0;

async function handle(channel, message) {
  inHand += 1;
  try {
    await sleep(workMs);
    await new Promise((resolve, reject) => {
      channel.sendToQueue('done', message.content, { persistent: true }, (error) =>
        error ? reject(error) : resolve(),
      );
    });
    if (!noAck) channel.ack(message);
  } catch (error) {
    console.log(`a message was not handled: ${error.message}`);
  } finally {
    inHand -= 1;
  }
}

async function consumeUntilClosed() {
  const connection = await connect('amqp://broker');
  const closed = new Promise((resolve) => connection.on('error', () => undefined).once('close', resolve));
  const channel = await connection.createConfirmChannel();
  for (const queue of ['work', 'done']) await channel.assertQueue(queue, { durable: true });
  await channel.consume('work', (message) => handle(channel, message), { noAck });
  current = channel;
  await closed;
}

// Responds with the number of messages that are not handled yet.
createServer(async (_request, response) => {
  const waiting = await current?.checkQueue('work').catch(() => undefined);
  response.writeHead(waiting === undefined ? 503 : 200).end(String((waiting?.messageCount ?? 0) + inHand));
}).listen(8080);

for (;;) {
  await consumeUntilClosed().catch((error) => console.log(`no connection to the broker: ${error.message}`));
  current = undefined;
  await sleep(200);
}
