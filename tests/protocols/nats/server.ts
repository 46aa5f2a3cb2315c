/** A NATS server with JetStream on loopback. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const ofExample = fileURLToPath(new URL('../../../examples/nats/installed/nats-server', import.meta.url));

/** The one that `examples/run-all --install nats` has built, or else Debian's. */
export const natsProgram = existsSync(ofExample) ? ofExample : 'nats-server';

/** Resolves once it takes connections, with a function that stops it. */
export async function startNats(port: number, directory: string): Promise<() => Promise<void>> {
  const flags = ['--addr', '127.0.0.1', '--port', String(port), '--jetstream', '--store_dir', directory];
  const server = spawn(natsProgram, flags, { stdio: ['ignore', 'ignore', 'pipe'] });
  const ended = once(server, 'exit');
  let log = '';
  const started = new Promise<true>((resolve) =>
    server.stderr.on('data', (bytes: Buffer) => {
      log = `${log.slice(-4000)}${bytes}`;
      if (log.includes('Server is ready')) resolve(true);
    }),
  );
  if ((await Promise.race([started, ended])) !== true) throw new Error(`NATS ended while it started:\n${log}`);
  return async () => {
    server.kill('SIGKILL');
    await ended;
  };
}
