// The set of ../brokers/set-service.mjs on JetStream: service.mjs HOST PORT SERVER. Publisher and consumer have a
// connection each.
import { setTimeout as sleep } from 'node:timers/promises';
import { jetstream, jetstreamManager } from '@nats-io/jetstream';
import { connect } from '@nats-io/transport-node';
import { handle, serve } from '../brokers/set-service.mjs';

const [host, port, servers] = process.argv.slice(2);
const open = () => connect({ servers, reconnect: false }).catch(() => sleep(100).then(open));

const manager = await jetstreamManager(await open());
await manager.streams.add({ name: 'ELEMENTS', subjects: ['elements'] });
await manager.consumers.add('ELEMENTS', { durable_name: 'set', ack_policy: 'explicit', ack_wait: 1e9 });
const publish = (text) => manager.jetstream().publish('elements', text);

await serve(host, Number(port), publish, async () => {
  const connection = await open();
  const consumer = await jetstream(connection).consumers.get('ELEMENTS', 'set');
  await consumer.consume({
    callback: (message) => {
      handle(message.string());
      message.ack();
    },
  });
  await connection.closed();
});
