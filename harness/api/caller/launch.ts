/** Starts the process of the harness. That one ends its run when this process goes away, however it does. */
import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { openChannel, type Remote } from '../../../core/util/channel.ts';
import { lendPorts } from '../../../drivers/networks/outer-ports.ts';
import type { Host } from '../../workloads/index.ts';
import type { Elsewhere, Launcher, Tests } from './messages.ts';

export type Harness = Remote<Launcher & Tests & Host>;

export interface Launched<Result> {
  readonly harness: Harness;
  readonly result: Result;
  /** Resolves once the process has ended. */
  close(): Promise<void>;
}

/** `local`: what the harness may call. `begin` makes the first call. */
export async function launch<Result extends object>(
  begin: (harness: Harness) => Promise<Result | Elsewhere>,
  local: () => object = () => ({}),
  { entrance, environment }: Elsewhere = { entrance: [], environment: {} },
): Promise<Launched<Result>> {
  const worker = fileURLToPath(new URL('../../cli/library-worker.js', import.meta.url));
  const [program = '', ...args] = [...entrance, process.execPath, worker];
  // Standard output may be the channel of a test runner.
  const child = spawn(program, args, {
    stdio: ['ignore', 2, 2, 'ipc'],
    serialization: 'advanced',
    env: { ...process.env, ...environment },
  });
  lendPorts(child);
  const ended = new Promise<string>((resolve) => {
    child.on('error', ({ message }) => resolve(`the harness could not start: ${message}`));
    child.on('exit', (code, signal) =>
      resolve(code === 0 ? 'the system was stopped' : `the harness ended with ${code ?? signal}`),
    );
  });
  const harness: Harness = openChannel(
    {
      send: (message) => child.send(message, () => undefined),
      onMessage: (listener) => child.on('message', listener),
      onClose: (listener) => void ended.then(listener),
    },
    local,
  );
  const close = async (): Promise<void> => {
    if (child.connected) child.disconnect();
    await ended;
  };
  const result = await begin(harness).catch(async (error: Error) => {
    await close();
    throw new Error(error.message);
  });
  if (!('entrance' in result)) return { harness, result, close };
  await close();
  return launch(begin, local, result);
}
