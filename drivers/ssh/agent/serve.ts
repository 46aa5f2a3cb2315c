/**
 * Runs the agent on a host. It reads requests from standard input, which is an SSH channel, and carries them out with
 * the local driver. When the input ends or is silent for too long, it ends every node and removes the run's directory.
 * So nothing stays on the host, even when the harness was killed.
 */
import { mkdirSync, rmSync } from 'node:fs';
import { open } from 'node:fs/promises';
import path from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import type { NodeSpec, RunDriver } from '../../../core/contracts/driver.ts';
import { defined } from '../../../core/util/defined.ts';
import { openJournal } from '../../journal.ts';
import { createLocalDriver } from '../../local-driver.ts';
import { type AgentCommand, type AgentMessage, type AgentRequest, requestSchema, silenceMs } from './protocol.ts';

export interface ServeOptions {
  readonly runDirectory: string;
  readonly input: Readable;
  readonly output: Writable;
  readonly basePort?: number;
  /** The addresses of both ends of the SSH connection, as the host sees them. */
  readonly connection: { readonly harness: string; readonly host: string };
  /** True: nodes listen on an address that other machines can reach. */
  readonly direct: boolean;
  /** When it aborts, the agent ends all nodes and stops. */
  readonly signal: AbortSignal;
}

/** Resolves once the agent has cleaned up, with the processes that it could not end. */
export async function serve(options: ServeOptions): Promise<readonly string[]> {
  const { runDirectory, input, output, basePort, connection, direct, signal } = options;
  mkdirSync(runDirectory, { recursive: true, mode: 0o700 });
  const driver = createLocalDriver({
    runDirectory,
    journal: openJournal(runDirectory),
    ...defined({ basePort }),
    ...(direct ? { host: connection.host } : {}),
  });
  const send = (message: AgentMessage): void => void output.write(`${JSON.stringify(message)}\n`);
  // Writing fails when the harness is gone. This error is ignored, because the end of the input shows the same.
  output.on('error', () => undefined);
  const stopReportingExits = driver.onExit((node, exit) => send({ exited: node, ...exit }));
  await receiveRequests(input, signal, (request) =>
    respond({ driver, harness: connection.harness, runDirectory }, request, send),
  );
  stopReportingExits();
  const left = await driver.dispose();
  if (left.length === 0) rmSync(runDirectory, { recursive: true, force: true });
  return left;
}

/**
 * Passes each request to `handle`. Resolves when the input has ended or is silent for too long, or when the signal
 * aborts.
 */
function receiveRequests(input: Readable, signal: AbortSignal, handle: (request: AgentRequest) => void): Promise<void> {
  return new Promise((resolve) => {
    const lines = createInterface({ input });
    const end = (): void => {
      clearTimeout(silence);
      signal.removeEventListener('abort', end);
      lines.close();
      input.destroy();
      resolve();
    };
    const silence = setTimeout(end, silenceMs);
    if (signal.aborted) end();
    signal.addEventListener('abort', end, { once: true });
    lines.on('line', (line) => {
      silence.refresh();
      handle(requestSchema.parse(JSON.parse(line)));
    });
    lines.on('close', end);
    input.on('error', end);
  });
}

interface Served {
  readonly driver: RunDriver;
  /** The harness's address, as the host sees it. */
  readonly harness: string;
  readonly runDirectory: string;
}

function respond(served: Served, { id, ask: command }: AgentRequest, send: (message: AgentMessage) => void): void {
  carryOut(served, command).then(
    (value) => send({ id, ok: true, value }),
    (error: unknown) => send({ id, ok: false, message: error instanceof Error ? error.message : String(error) }),
  );
}

async function carryOut({ driver, harness, runDirectory }: Served, command: AgentCommand): Promise<unknown> {
  switch (command.verb) {
    case 'prepare': {
      const places = await driver.prepare({ nodes: command.nodes, files: [] });
      return {
        harness,
        places: [...places].map(([name, { host, port, dataDirectory }]) => ({ name, host, port, dataDirectory })),
      };
    }
    case 'start':
      return driver.start(command.spec satisfies NodeSpec);
    case 'stop':
      return driver.stop(command.node);
    case 'kill':
      return driver.kill(command.node);
    case 'restart':
      return driver.restart(command.node);
    case 'pause':
      return driver.pause(command.node);
    case 'resume':
      return driver.resume(command.node);
    case 'status':
      return driver.status(command.node);
    case 'read-log':
      return readLogPart(runDirectory, command.node, command.offset);
    case 'ping':
      return undefined;
    case 'dispose':
      return driver.dispose();
  }
}

const logPartBytes = 256 * 1024;

/** Returns an empty string at the end of the log, or if the node has none. */
async function readLogPart(runDirectory: string, node: string, offset: number): Promise<string> {
  const log = await open(path.join(runDirectory, 'logs', `${node}.log`)).catch(() => undefined);
  if (log === undefined) return '';
  try {
    const { buffer, bytesRead } = await log.read(Buffer.alloc(logPartBytes), 0, logPartBytes, offset);
    return buffer.toString('base64', 0, bytesRead);
  } finally {
    await log.close();
  }
}
