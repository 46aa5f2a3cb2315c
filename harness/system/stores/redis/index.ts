import type { Redis } from 'ioredis';
import { defined } from '../../../../core/util/defined.ts';
import { firstOf, type StoreKind } from '../kind.ts';
import { keyValueReader } from './reader.ts';
import { describeServer } from './server.ts';

export const redis: StoreKind = {
  name: 'redis',
  usualPort: 6379,
  library: 'ioredis',
  queriedBy: 'redis',
  schemes: ['redis:'],
  namesItsStore: true,
  loginOf(service) {
    const { command } = service;
    const password = firstOf(service, 'REDIS_PASSWORD') ?? command.find((_, at) => command[at - 1] === '--requirepass');
    return { user: undefined, password, database: undefined };
  },
  connect(Client: typeof Redis, { host, port, user: username, password, database = '0' }) {
    const login = { host, port, ...defined({ username, password }), db: Number(database) };
    const client = new Client({ ...login, maxRetriesPerRequest: 5 }).on('error', () => undefined);
    return {
      // The library converts replies, such as that of HGETALL, only for commands in lower case.
      query: (command, values) => client.call(command.toLowerCase(), ...values.map(String)),
      close: () => client.disconnect(),
      client,
    };
  },
  describeServer,
  mayRemoveData: (command) => /^(?:flush\w+|del|unlink)$/i.test(command),
  async survivalOf(place) {
    const pool = await place.pool();
    const setting = async (name: string): Promise<unknown> =>
      Object.values((await pool.query('CONFIG', ['GET', name])) as object).at(-1);
    return (await setting('appendonly')) === 'yes'
      ? 'a kill'
      : (await setting('save')) === ''
        ? 'nothing'
        : 'a restart';
  },
  openReader: keyValueReader,
};
