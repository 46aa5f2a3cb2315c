/** A MongoDB server. It is a replica set of one, because only these have transactions and retryable writes. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { MongoClient } from 'mongodb';
import { becomes } from '../../../drivers/process-group.ts';
import { lacking } from '../../test-support/needs.ts';

export const hasMongodb = (): boolean =>
  spawnSync('mongod', ['--version']).status === 0 ||
  lacking('tests with MongoDB', 'micromamba create -p DIR -c conda-forge mongodb, and put DIR/bin on the PATH');

/** With `directConnection`, a client stays at this address, and doesn't go to the one that the server advertises. */
export const urlOf = (port: number, options = ''): string =>
  `mongodb://127.0.0.1:${port}/shop?directConnection=true${options}`;

/** Returns a function that stops it. */
export async function startMongodb(port: number, dataDirectory: string): Promise<() => Promise<void>> {
  const settings = `--port ${port} --bind_ip 127.0.0.1 --nounixsocket --replSet one --wiredTigerCacheSizeGB 0.25`;
  const server = spawn('mongod', [...settings.split(' '), '--dbpath', dataDirectory], { stdio: 'ignore' });
  const ended = once(server, 'exit');
  const stop = async (): Promise<void> => {
    server.kill('SIGKILL');
    await ended;
  };
  const client = new MongoClient(urlOf(port, '&serverSelectionTimeoutMS=60000'));
  try {
    const admin = client.db('admin');
    await admin.command({ replSetInitiate: { _id: 'one', members: [{ _id: 0, host: `127.0.0.1:${port}` }] } });
    const isPrimary = async (): Promise<boolean> => (await admin.command({ hello: 1 }))['isWritablePrimary'] === true;
    if (!(await becomes(isPrimary, 60_000))) throw new Error('The server did not become the primary.');
    return stop;
  } catch (error) {
    await stop();
    throw error;
  } finally {
    await client.close();
  }
}
