/** A proxy in a process of its own: `proxy.js <protocol> <port of the callee>`. Prints its port. */
import { createProxyPlane } from '../../proxy/index.ts';
import { redis } from '../../proxy/protocols/redis/index.ts';
import { tcp } from '../../proxy/protocols/tcp/index.ts';

const [name, port] = process.argv.slice(2);
const protocol = [redis, tcp].find((candidate) => candidate.name === name);
if (protocol === undefined) throw new Error(`there is no protocol ${name}`);
const startedAt = process.hrtime.bigint();
const plane = createProxyPlane({
  protocol,
  now: () => Number(process.hrtime.bigint() - startedAt),
  onRecord: () => undefined,
});
const link = await plane.openEdge({ from: 'load', to: 'echo' }, { host: '127.0.0.1', port: Number(port) });
console.log(link.port);
