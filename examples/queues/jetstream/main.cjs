const { connect } = require('nats');
const { handle, serve } = require('../common/shop.cjs');

async function main(role) {
  const connection = await connect({ servers: 'broker', maxReconnectAttempts: -1, waitOnFirstConnect: true });
  const [manager, stream] = [await connection.jetstreamManager(), connection.jetstream()];
  await manager.streams.add({ name: 'INVOICES', subjects: ['invoices'] });
  if (role === 'api') return serve((job) => stream.publish('invoices', JSON.stringify(job)));

  await manager.consumers.add('INVOICES', { durable_name: 'workers', ack_policy: 'explicit' });
  const consumer = await stream.consumers.get('INVOICES', 'workers');
  for await (const message of await consumer.consume({ max_messages: 1 }))
    await handle(
      message.string(),
      () => message.ack(),
      () => message.nak(5000),
    );
}

void main(process.argv[2]);
