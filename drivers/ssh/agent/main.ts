/**
 * The entry point of the agent: the part of the harness that runs on a host. The driver copies it there as one bundled
 * file.
 *
 *     node agent.cjs serve DIRECTORY tunnel|direct [BASE_PORT]    runs until its input ends
 *     node agent.cjs undo DIRECTORY
 */
import { greeting } from './protocol.ts';
import { serve } from './serve.ts';
import { undo } from './undo.ts';

async function main([command, runDirectory, network, basePort]: readonly string[]): Promise<number> {
  if (runDirectory === undefined)
    throw new Error('expected: serve DIRECTORY tunnel|direct [BASE_PORT], or undo DIRECTORY');
  process.stdout.write(greeting);
  if (command === 'undo') {
    process.stdout.write(`${JSON.stringify(await undo(runDirectory))}\n`);
    return 0;
  }
  const stop = new AbortController();
  for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) process.on(signal, () => stop.abort());
  const left = await serve({
    runDirectory,
    input: process.stdin,
    output: process.stdout,
    signal: stop.signal,
    connection: parseConnection(process.env['SSH_CONNECTION'] ?? ''),
    direct: network === 'direct',
    ...(basePort === undefined ? {} : { basePort: Number(basePort) }),
  });
  return left.length === 0 ? 0 : 1;
}

/** Reads SSH_CONNECTION: client address, client port, server address, server port (sshd(8)). */
function parseConnection(ends: string): { readonly harness: string; readonly host: string } {
  const [harness = '127.0.0.1', , host = '127.0.0.1'] = ends.split(' ').filter((word) => word !== '');
  return { harness, host };
}

main(process.argv.slice(2)).then(
  (code) => process.exit(code),
  (error: unknown) => {
    process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
    process.exit(1);
  },
);
