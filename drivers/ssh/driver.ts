/**
 * Runs nodes on hosts that are reached over SSH. On each host, an agent of the harness carries out the verbs for the
 * host's nodes.
 */
import { networkInterfaces } from 'node:os';
import path from 'node:path';
import type { NodeExit, NodePlace, NodeSpec, NodeStatus, Preparation, RunDriver } from '../../core/contracts/driver.ts';
import { describeHost, type SshConfig, type SshHost } from '../../core/contracts/ssh.ts';
import { defined } from '../../core/util/defined.ts';
import { httpUrl } from '../../core/util/http-url.ts';
import { InfrastructureError } from '../../core/util/infrastructure-error.ts';
import { messageOf } from '../../core/util/message-of.ts';
import type { Journal } from '../journal.ts';
import { preparedSchema } from './agent/protocol.ts';
import { connectionLost } from './agent-channel.ts';
import { cleanUpHost, type JournaledHost, readAgentFile } from './clean-up.ts';
import { readAccess } from './connection.ts';
import { type OpenHost, openHost, requestStatus } from './host.ts';
import { readLocalFile } from './host-files.ts';

export interface SshDriverOptions {
  readonly config: SshConfig;
  readonly runDirectory: string;
  readonly journal: Journal;
  readonly note: (text: string) => void;
  readonly basePort?: number;
}

interface HostState {
  readonly journaled: JournaledHost;
  /** True: the run may have left files or processes on the host. */
  touched: boolean;
  open?: OpenHost;
  /** The harness's address, as this host sees it. */
  harness?: string;
  lost: boolean;
}

const loopback = '127.0.0.1';
/**
 * If a host's clock differs from ours by more than this, the driver prints a note, because times in logs are then hard
 * to compare. It is no error: the target must cope with any difference.
 */
const notableClockOffsetMs = 500;

export function createSshDriver(options: SshDriverOptions): RunDriver {
  return new SshDriver(options);
}

class SshDriver implements RunDriver {
  readonly name = 'ssh';
  readonly #options: SshDriverOptions;
  readonly #hosts: HostState[] = [];
  readonly #hostOf = new Map<string, HostState>();
  readonly #exitListeners = new Set<(node: string, exit: NodeExit) => void>();
  readonly #lossListeners = new Set<(reason: Error) => void>();
  #exitReports: Promise<unknown> = Promise.resolve();
  #disposed = false;

  constructor(options: SshDriverOptions) {
    this.#options = options;
  }

  async prepare({ nodes, files }: Preparation): Promise<ReadonlyMap<string, NodePlace>> {
    const { config, journal, basePort } = this.#options;
    const access = readAccess(config);
    const agentFile = readAgentFile();
    const localFiles = files.map(readLocalFile);
    const opened = await Promise.allSettled(
      config.hosts.map(async (host, index) => {
        const state = this.#newState(host, index);
        this.#hosts.push(state);
        journal.append({ entry: 'made', driver: this.name, thing: state.journaled });
        state.open = await openHost({
          host,
          access,
          node: config.node,
          network: config.network,
          runName: state.journaled.runName,
          agentFile,
          files: localFiles,
          ...defined({ basePort }),
          events: {
            reached: () => {
              state.touched = true;
            },
            exited: (node, exit) => this.#reportExit(state, node, exit),
            lost: (reason) => this.#reportLoss(state, reason),
          },
        });
        this.#printHost(state.open);
        return state;
      }),
    );
    throwIfAnyFailed(opened);
    return this.#place(nodes);
  }

  /**
   * Tunnels end at 127.0.0.1. With a direct network, requests arrive at the address that the host knows this machine
   * by. If no interface has that address, it is translated on the way, so proxies must listen on all interfaces.
   */
  listenHost(node: string): string {
    const harness = this.#hostOf.get(node)?.harness;
    if (!this.#isDirect || harness === undefined) return loopback;
    return Object.values(networkInterfaces()).some((addresses) => addresses?.some(({ address }) => address === harness))
      ? harness
      : everyAddressLike(harness);
  }

  async urlFrom(node: string, listener: { readonly host: string; readonly port: number }): Promise<string> {
    const { tunnels, name } = this.#open(node);
    const harness = this.#hostOf.get(node)?.harness;
    if (this.#isDirect && harness !== undefined) return httpUrl({ host: harness, port: listener.port });
    try {
      return `http://${loopback}:${await tunnels.fromHost(listener)}`;
    } catch (error) {
      throw new InfrastructureError(
        'deploy',
        `${name} opens no port for the proxies: ${messageOf(error)}`,
        'its sshd must allow forwarding: AllowTcpForwarding yes in sshd_config',
      );
    }
  }

  async start(node: NodeSpec): Promise<void> {
    await this.#open(node.name).agent.request({ verb: 'start', spec: { ...node, argv: [...node.argv] } });
  }

  async stop(node: string): Promise<void> {
    await this.#open(node).agent.request({ verb: 'stop', node });
  }

  async kill(node: string): Promise<void> {
    await this.#open(node).agent.request({ verb: 'kill', node });
  }

  async restart(node: string): Promise<void> {
    await this.#open(node).agent.request({ verb: 'restart', node });
  }

  async pause(node: string): Promise<void> {
    await this.#open(node).agent.request({ verb: 'pause', node });
  }

  async resume(node: string): Promise<void> {
    await this.#open(node).agent.request({ verb: 'resume', node });
  }

  async status(node: string): Promise<NodeStatus> {
    return this.#hostOf.has(node) ? requestStatus(this.#open(node).agent, node) : { state: 'absent' };
  }

  onExit(listener: (node: string, exit: NodeExit) => void): () => void {
    const added = (node: string, exit: NodeExit): void => listener(node, exit);
    this.#exitListeners.add(added);
    return () => void this.#exitListeners.delete(added);
  }

  onLost(listener: (reason: Error) => void): () => void {
    const added = (reason: Error): void => listener(reason);
    this.#lossListeners.add(added);
    return () => void this.#lossListeners.delete(added);
  }

  async dispose(): Promise<readonly string[]> {
    this.#disposed = true;
    const left = (await Promise.all(this.#hosts.map((state) => this.#disposeHost(state)))).flat();
    await this.#exitReports;
    if (left.length === 0) this.#options.journal.append({ entry: 'disposed' });
    return left;
  }

  #newState(host: SshHost, index: number): HostState {
    const { config, journal } = this.#options;
    const { key, knownHosts, trustAnyHost, node } = config;
    return {
      journaled: {
        host,
        // Each host has its own name for the run's directory, because hosts may share a home directory.
        runName: `run-${journal.runId}-${index + 1}`,
        node,
        trustAnyHost,
        ...defined({ key, knownHosts }),
      },
      touched: false,
      lost: false,
    };
  }

  #printHost({ name, files: { nodeVersion, uploaded, clockOffsetMs, roundTripMs } }: OpenHost): void {
    this.#options.note(
      `${name}: Node.js ${nodeVersion}, ${uploaded === 0 ? 'all files were there already' : `${uploaded} files uploaded`}`,
    );
    if (Math.abs(clockOffsetMs) > notableClockOffsetMs + roundTripMs / 2)
      this.#options.note(
        `${name}: its clock is ${Math.abs(clockOffsetMs)} ms ${clockOffsetMs > 0 ? 'ahead of' : 'behind'} this one`,
      );
  }

  /**
   * Spreads the nodes of each role over the hosts, so that the loss of one host stops as few nodes of a role as
   * possible.
   */
  async #place(nodes: Preparation['nodes']): Promise<ReadonlyMap<string, NodePlace>> {
    const seen = new Map<string, number>();
    for (const { name, role } of nodes) {
      const index = seen.get(role) ?? 0;
      seen.set(role, index + 1);
      const state = this.#hosts[index % this.#hosts.length];
      if (state !== undefined) this.#hostOf.set(name, state);
    }
    const places = await Promise.all(
      this.#hosts.map(async (state) => {
        const nodesOfHost = nodes.filter(({ name }) => this.#hostOf.get(name) === state);
        const { open } = state;
        if (open === undefined || nodesOfHost.length === 0) return [];
        const { places: prepared, harness } = preparedSchema.parse(
          await open.agent.request({ verb: 'prepare', nodes: nodesOfHost.map(({ name, role }) => ({ name, role })) }),
        );
        state.harness = harness;
        return Promise.all(
          prepared.map(async ({ name, ...place }): Promise<[string, NodePlace]> => {
            const { nodeExecutable, pathOf } = open.files;
            return [
              name,
              {
                ...place,
                nodeExecutable,
                pathOf,
                reachedAt: this.#isDirect
                  ? { host: place.host, port: place.port }
                  : await open.tunnels.toHost(place.port),
              },
            ];
          }),
        );
      }),
    );
    return new Map(places.flat());
  }

  #open(node: string): OpenHost {
    const state = this.#hostOf.get(node);
    if (state === undefined)
      throw new Error(
        `There is no node ${node}; this driver has placed: ${[...this.#hostOf.keys()].join(', ') || 'none'}.`,
      );
    if (state.lost) throw connectionLost(describeHost(state.journaled.host));
    if (state.open === undefined)
      throw new Error(`${node} is on ${describeHost(state.journaled.host)}, which is out of reach`);
    return state.open;
  }

  /**
   * After an unexpected exit, fetches the node's log first, because the listeners read it. Exits are reported one after
   * the other.
   */
  #reportExit(state: HostState, node: string, exit: NodeExit): void {
    this.#exitReports = this.#exitReports.then(async () => {
      if (!exit.expected) await state.open?.fetchLog(node, this.#logs).catch(() => undefined);
      for (const listener of this.#exitListeners) listener(node, exit);
    });
  }

  #reportLoss(state: HostState, reason: InfrastructureError): void {
    state.lost = true;
    if (this.#disposed) return;
    for (const listener of this.#lossListeners) listener(reason);
  }

  /**
   * Ends the nodes of a host, fetches their logs, and removes the run's files. If the connection is lost, it opens a
   * new one.
   */
  async #disposeHost(state: HostState): Promise<readonly string[]> {
    const { journaled, open } = state;
    const name = describeHost(journaled.host);
    const nodes = [...this.#hostOf].flatMap(([node, at]) => (at === state ? [node] : []));
    let cleanedUp = false;
    if (open !== undefined && !state.lost) {
      try {
        const left = await open.agent.request({ verb: 'dispose' });
        await Promise.all(nodes.map((node) => open.fetchLog(node, this.#logs)));
        cleanedUp = Array.isArray(left) && left.length === 0;
      } catch (error) {
        this.#options.note(`${name}: ${messageOf(error)}`);
        for (const listener of this.#lossListeners)
          listener(new InfrastructureError('deploy', `the logs of ${name} could not be fetched: ${messageOf(error)}`));
      }
    }
    await open?.close();
    if (cleanedUp || !state.touched) return [];
    try {
      await cleanUpHost(journaled, readAccess(this.#options.config));
      return [];
    } catch (error) {
      return [`what the run has on ${name}: ${messageOf(error)}`];
    }
  }

  get #isDirect(): boolean {
    return this.#options.config.network === 'direct';
  }

  get #logs(): string {
    return path.join(this.#options.runDirectory, 'logs');
  }
}

function everyAddressLike(address: string): string {
  return address.includes(':') ? '::' : '0.0.0.0';
}

/**
 * Throws if a host could not be opened. It is called after all attempts have ended, so that clean-up finds every host
 * that was opened.
 */
function throwIfAnyFailed(results: readonly PromiseSettledResult<unknown>[]): void {
  const failures = results.flatMap((result) => (result.status === 'rejected' ? [result.reason as unknown] : []));
  const [first] = failures;
  if (first === undefined) return;
  const advice = first instanceof InfrastructureError ? first.advice : undefined;
  throw new InfrastructureError('deploy', failures.map(messageOf).join('; '), advice, { cause: first });
}
