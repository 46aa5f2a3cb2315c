/** The harness's side of the connection to its agent on a host. */
import { createInterface } from 'node:readline';
import type { ClientChannel } from 'ssh2';
import { InfrastructureError } from '../../core/util/infrastructure-error.ts';
import { type AgentCommand, type AgentMessage, greeting, messageSchema, pingMs } from './agent/protocol.ts';

export interface AgentChannel {
  /**
   * Sends a request. Resolves with the agent's response. Rejects with the agent's error, or if no response comes in
   * time.
   */
  request(command: AgentCommand): Promise<unknown>;
  /**
   * Closes the channel. The agent then ends its nodes and removes the run's directory. Resolves once the agent is gone.
   */
  end(): Promise<void>;
}

export interface AgentEvents {
  exited(node: string, exit: { readonly pid: number; readonly exit: string; readonly expected: boolean }): void;
  /** The agent ended although the harness had not called `end`. `stderr` is what the agent printed there. */
  lost(stderr: string): void;
}

/** The slowest verb is `stop`: SIGTERM, the grace period, SIGKILL, and the time until the process disappears. */
const responseWithinMs = 30_000;

interface PendingRequest {
  resolve(value: unknown): void;
  reject(error: Error): void;
  readonly timer: NodeJS.Timeout;
}

export function openAgentChannel(channel: ClientChannel, hostName: string, events: AgentEvents): AgentChannel {
  const pending = new Map<number, PendingRequest>();
  let nextId = 0;
  let stderr = '';
  let ending = false;
  let open = true;
  /** False until the agent has begun. */
  let greeted = false;

  const settle = (id: number): PendingRequest | undefined => {
    const one = pending.get(id);
    pending.delete(id);
    clearTimeout(one?.timer);
    return one;
  };
  const receive = (message: AgentMessage): void => {
    if ('exited' in message) {
      const { exited, ...exit } = message;
      events.exited(exited, exit);
    } else if (message.ok) settle(message.id)?.resolve(message.value);
    else settle(message.id)?.reject(new Error(message.message));
  };
  const request = (command: AgentCommand): Promise<unknown> =>
    new Promise((resolve, reject) => {
      if (!open) return reject(connectionLost(hostName));
      const id = nextId++;
      const timer = setTimeout(
        () =>
          settle(id)?.reject(
            new Error(`${hostName} did not carry out "${command.verb}" within ${responseWithinMs / 1000} s`),
          ),
        responseWithinMs,
      );
      pending.set(id, { resolve, reject, timer });
      channel.write(`${JSON.stringify({ id, ask: command })}\n`);
    });

  createInterface({ input: channel }).on('line', (line) => {
    if (!greeted) {
      greeted = line === greeting.trim();
      // What came before is from the shell's start-up files. It would only mislead in an explanation of why the agent
      // ended.
      stderr = greeted ? '' : `${stderr}${line}\n`;
      return;
    }
    try {
      receive(messageSchema.parse(JSON.parse(line)));
    } catch (error) {
      // The line is not from our agent. The error must not leave this function: the SSH library would report it as a
      // connection error.
      stderr += `${hostName} said ${line.slice(0, 200)}: ${String(error).slice(0, 200)}`;
      channel.close();
    }
  });
  channel.stderr.on('data', (part: Buffer) => {
    stderr += part.toString('utf8');
  });
  // Without pings the agent would assume that the harness has died. A failed ping is ignored: SSH itself detects a lost
  // connection.
  const pings = setInterval(() => void request({ verb: 'ping' }).catch(() => undefined), pingMs);
  const closed = new Promise<void>((resolve) => {
    channel.on('error', () => undefined);
    channel.on('close', () => {
      open = false;
      clearInterval(pings);
      for (const id of [...pending.keys()]) settle(id)?.reject(connectionLost(hostName));
      if (!ending) events.lost(stderr.trim());
      resolve();
    });
  });
  return {
    request,
    end: () => {
      ending = true;
      if (open) channel.end();
      return closed;
    },
  };
}

/** A run that was waiting for an answer of the host ends with this, so it must not look like a bug in the harness. */
export function connectionLost(hostName: string): InfrastructureError {
  return new InfrastructureError('deploy', `the connection to ${hostName} was lost`);
}
