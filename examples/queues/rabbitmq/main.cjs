const { setTimeout: sleep } = require('node:timers/promises');
const { connect } = require('amqplib');
const { handle, serve } = require('../common/shop.cjs');

/** Without its connection the service exits, and its restart policy starts it again. */
async function openChannel() {
  const connection = await connect('amqp://broker');
  connection.on('error', console.error).on('close', () => process.exit(1));
  const channel = await connection.createConfirmChannel();
  await channel.assertQueue('invoices', { durable: true });
  return channel;
}

async function api() {
  const channel = await openChannel();
  serve(async (job) => {
    channel.sendToQueue('invoices', Buffer.from(JSON.stringify(job)), { persistent: true });
    await channel.waitForConfirms();
  });
}

async function worker() {
  const channel = await openChannel();
  await channel.prefetch(1);
  await channel.consume('invoices', (message) =>
    handle(
      message.content,
      () => channel.ack(message),
      () => sleep(2000).then(() => channel.nack(message)),
    ),
  );
}

void { api, worker }[process.argv[2]]();
