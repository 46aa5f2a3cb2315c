/** One Kafka broker that is its own controller. It comes from where `examples/kafka` installs it. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { freePorts } from '../../../core/util/ports.ts';
import { hasProgram, lacking } from '../../test-support/needs.ts';
import { commandsOf, libraries, settingsOf } from './broker.ts';

export const hasKafka = (): boolean =>
  hasProgram('java', 'default-jre-headless') &&
  (existsSync(libraries) || lacking('tests with Kafka', 'examples/run-all --install kafka'));

/**
 * Returns a function that stops it. Clients connect to `advertisedPort` after their first request, so give that of a
 * proxy. `settings` are further lines of the broker's file.
 */
export async function startKafka(
  port: number,
  dataDirectory: string,
  { advertisedPort = port, settings = [] }: { advertisedPort?: number; settings?: readonly string[] } = {},
): Promise<() => Promise<void>> {
  const [controllerPort = 0, internalPort = 0] = await freePorts(2);
  const host = '127.0.0.1';
  const file = path.join(dataDirectory, 'server.properties');
  const place = { host, name: host, dataDirectory, port, advertisedPort, controllerPort, internalPort };
  writeFileSync(file, [...settingsOf(place), ...settings].join('\n'));
  const { format, start } = commandsOf(file);
  await promisify(execFile)('java', format.slice(1));
  const broker = spawn('java', start.slice(1), { stdio: ['ignore', 'ignore', 'pipe'] });
  const ended = once(broker, 'exit');
  await new Promise<void>((resolve, reject) => {
    let log = '';
    broker.stderr.on('data', (bytes: Buffer) => {
      log = log.slice(-4000) + bytes.toString();
      if (log.includes('Kafka Server started')) resolve();
    });
    void ended.then(() => reject(new Error(`The broker has ended:\n${log}`)), reject);
  });
  return async () => {
    broker.kill('SIGKILL');
    await ended;
  };
}
