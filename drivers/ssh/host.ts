/**
 * Opens a host for a run: logs in, copies the files, starts the agent that runs the nodes, and opens tunnels in both
 * directions.
 */
import { mkdir, open } from 'node:fs/promises';
import path from 'node:path';
import type { NodeExit } from '../../core/contracts/driver.ts';
import { describeHost, type SshConfig, type SshHost } from '../../core/contracts/ssh.ts';
import { InfrastructureError } from '../../core/util/infrastructure-error.ts';
import { logPartSchema, statusSchema } from './agent/protocol.ts';
import { type AgentChannel, openAgentChannel } from './agent-channel.ts';
import { openCommand, quoted } from './command.ts';
import { type Access, connect } from './connection.ts';
import { type HostFiles, type LocalFile, prepareHost } from './host-files.ts';
import { openTunnels, type Tunnels } from './tunnels.ts';

export interface OpenHost {
  readonly name: string;
  readonly files: HostFiles;
  readonly agent: AgentChannel;
  readonly tunnels: Tunnels;
  /** Copies the current log of a node into a directory of this machine. */
  fetchLog(node: string, directory: string): Promise<void>;
  /** Ends the agent and the connection. If the agent leaves anything on the host, `cleanUpHost` removes it. */
  close(): Promise<void>;
}

export interface HostEvents {
  /** The login has succeeded. From now on the run may leave files or processes on the host. */
  reached(): void;
  exited(node: string, exit: NodeExit): void;
  /** The connection or the agent has ended, though the driver didn't end it. */
  lost(reason: InfrastructureError): void;
}

export interface HostOptions {
  readonly host: SshHost;
  readonly access: Access;
  readonly node: string;
  readonly network: SshConfig['network'];
  readonly runName: string;
  readonly agentFile: LocalFile;
  readonly files: readonly LocalFile[];
  readonly basePort?: number;
  readonly events: HostEvents;
}

const endsWithinMs = 20_000;

export async function openHost(options: HostOptions): Promise<OpenHost> {
  const { host, access, node, network, runName, agentFile, basePort, events } = options;
  const name = describeHost(host);
  const connection = await connect(host, access);
  const { client } = connection;
  let reason = 'it was closed at the other end';
  client.on('error', (error) => {
    reason = error.message;
  });
  events.reached();
  try {
    const files = await prepareHost({ client, hostName: name, node, runName, files: [agentFile, ...options.files] });
    const words = [files.nodeExecutable, files.pathOf(agentFile.file), 'serve', files.runDirectory, network];
    const channel = await openCommand(
      client,
      [...words, ...(basePort === undefined ? [] : [String(basePort)])].map(quoted).join(' '),
    );
    const lost = (said: string): void =>
      events.lost(
        new InfrastructureError(
          'deploy',
          `the connection to ${name} was lost (${said === '' ? reason : said}), so this run says nothing about the target`,
          `check the host (ssh -p ${host.port} ${host.host} true) and its logs, then run again`,
        ),
      );
    const agent = openAgentChannel(channel, name, { exited: events.exited, lost });
    const tunnels = openTunnels(client);
    return {
      name,
      files,
      agent,
      tunnels,
      fetchLog: (nodeName, directory) => fetchLog(agent, nodeName, directory),
      async close() {
        await Promise.race([agent.end(), afterMs(endsWithinMs)]);
        await tunnels.close();
        await connection.close();
      },
    };
  } catch (error) {
    await connection.close();
    throw error;
  }
}

/**
 * The agent sends the log in parts. A session for each log would exceed the ten that sshd allows on a connection by
 * default.
 */
async function fetchLog(agent: AgentChannel, node: string, directory: string): Promise<void> {
  await mkdir(directory, { recursive: true });
  const file = await open(path.join(directory, `${node}.log`), 'w');
  try {
    for (let offset = 0; ;) {
      const part = Buffer.from(logPartSchema.parse(await agent.request({ verb: 'read-log', node, offset })), 'base64');
      if (part.length === 0) return;
      await file.write(part);
      offset += part.length;
    }
  } finally {
    await file.close();
  }
}

export async function requestStatus(agent: AgentChannel, node: string) {
  return statusSchema.parse(await agent.request({ verb: 'status', node }));
}

function afterMs(ms: number): Promise<void> {
  return new Promise((resolve) => {
    setTimeout(resolve, ms).unref();
  });
}
