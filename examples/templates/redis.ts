// Describes a Redis server to Seamproof. `redis` brings the operations of every workload.
import { defineTarget, redis } from 'seamproof';

export default defineTarget({
  name: 'my-redis',
  nodes: { redis: 1 },
  ports: { redis: { port: 6379, protocol: 'redis' } },
  start: (_node, { host, dataDirectory }) => ({
    argv: [
      'redis-server',
      '--bind',
      host,
      '--port',
      '6379',
      '--dir',
      dataDirectory,
      '--protected-mode',
      'no',
      '--appendonly',
      'yes',
    ],
  }),
  client: redis(),
});
