/**
 * A proxy in a process of its own: `proxy.js <protocol> <port of the callee>`. It prints its port, and then for each
 * line of input how many requests it has seen take effect.
 */
import { createInterface } from 'node:readline';
import { bytes } from '../../proxy/bytes/protocol.ts';
import { createProxyPlane } from '../../proxy/index.ts';
import { amqp } from '../../proxy/protocols/amqp/index.ts';
import { kafka } from '../../proxy/protocols/kafka/index.ts';
import { mongodb } from '../../proxy/protocols/mongodb/index.ts';
import { mysql } from '../../proxy/protocols/mysql/index.ts';
import { nats } from '../../proxy/protocols/nats/index.ts';
import { postgres } from '../../proxy/protocols/postgres/index.ts';
import { redis } from '../../proxy/protocols/redis/index.ts';

const [name, port] = process.argv.slice(2);
const protocol = [bytes, amqp, kafka, mongodb, mysql, nats, postgres, redis].find((one) => one.name === name);
if (protocol === undefined) throw new Error(`there is no protocol ${name}`);
const startedAt = process.hrtime.bigint();
let applied = 0;
const plane = createProxyPlane({
  protocol,
  now: () => Number(process.hrtime.bigint() - startedAt),
  onRecord: ({ effect }) => {
    if (effect === 'applied') applied += 1;
  },
});
const link = await plane.openEdge({ from: 'load', to: 'server' }, { host: '127.0.0.1', port: Number(port) });
console.log(link.port);
createInterface(process.stdin)
  .on('line', () => console.log(applied))
  .on('close', () => process.exit());
