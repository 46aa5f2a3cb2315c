/** A RabbitMQ broker on loopback, with the user `guest`. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { freePorts } from '../../../core/util/ports.ts';

/** Debian's program of the same name in PATH only starts this one as the user `rabbitmq`. */
const ofDebian = '/usr/lib/rabbitmq/bin/rabbitmq-server';

/** Resolves once it takes connections, with a function that stops it. */
export async function startRabbitmq(port: number, directory: string): Promise<() => Promise<void>> {
  const [epmdPort, clusterPort] = await freePorts(2);
  const file = (name: string): string => path.join(directory, name);
  const settings = [`listeners.tcp.1 = 127.0.0.1:${port}`, 'distribution.listener.interface = 127.0.0.1'];
  writeFileSync(file('rabbitmq.conf'), `${settings.join('\n')}\n`);
  writeFileSync(file('plugins'), '[].');
  const env = {
    PATH: process.env['PATH'],
    HOME: directory,
    ERL_EPMD_ADDRESS: '127.0.0.1',
    ERL_EPMD_PORT: String(epmdPort),
    RABBITMQ_DIST_PORT: String(clusterPort),
    RABBITMQ_NODENAME: 'rabbit@localhost',
    RABBITMQ_CONF_ENV_FILE: file('rabbitmq-env.conf'),
    RABBITMQ_CONFIG_FILE: file('rabbitmq.conf'),
    RABBITMQ_ENABLED_PLUGINS_FILE: file('plugins'),
    RABBITMQ_MNESIA_BASE: file('data'),
    RABBITMQ_LOG_BASE: file('log'),
    RABBITMQ_LOGS: '-',
    RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: '+sbwt none +sbwtdcpu none +sbwtdio none',
  };
  // The broker would start `epmd` as a daemon, which outlives it.
  const script = ['-c', 'epmd & exec "$0" 2>&1', existsSync(ofDebian) ? ofDebian : 'rabbitmq-server'];
  const server = spawn('sh', script, { env, detached: true, stdio: ['ignore', 'pipe', 'ignore'] });
  const ended = once(server, 'exit');
  const stop = async (): Promise<void> => {
    if (server.pid !== undefined) process.kill(-server.pid, 'SIGKILL');
    await ended;
  };
  let log = '';
  const started = new Promise<true>((resolve) =>
    server.stdout.on('data', (bytes: Buffer) => {
      log = `${log.slice(-4000)}${bytes}`;
      if (log.includes('Server startup complete')) resolve(true);
    }),
  );
  if ((await Promise.race([started, ended])) === true) return stop;
  await stop();
  throw new Error(`RabbitMQ ended while it started:\n${log}`);
}
