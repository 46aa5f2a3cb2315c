/**
 * Tests containers that the user has started (`--attach`). It creates and removes no container, and they keep running
 * after the run. It undoes what its faults did to a container. If anyone else stops or pauses a container during the
 * run, it leaves that container as it is.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type Docker from 'dockerode';
import type {
  AttachedDriver,
  EdgeCut,
  NatRedirects,
  NetworkCut,
  NodeAddress,
  NodeExit,
  NodeNetwork,
  NodeStatus,
  Preparation,
} from '../../../core/contracts/driver.ts';
import type { Arrival } from '../../../core/contracts/links.ts';
import { InfrastructureError } from '../../../core/util/infrastructure-error.ts';
import { messageOf } from '../../../core/util/message-of.ts';
import type { Journal } from '../../journal.ts';
import { connectEngine, type Engine } from '../engine.ts';
import { explainEngineError } from '../engine-error.ts';
import { collectLog } from '../evidence.ts';
import { NodeContainers } from '../node-containers.ts';
import { NodeNetworks } from '../node-networks.ts';
import { obstacleToReaching } from '../reach.ts';
import { AttachedRelays } from './attached-relays.ts';
import { type ChosenContainer, chooseNodes, labelFor } from './choose-nodes.ts';
import { restartProblem } from './examine.ts';
import { type Addresses, addressesOf, rulesFor } from './filter-rules.ts';
import { applyRemedies, PendingRemedies, type Remedy } from './pending-remedies.ts';
import { hostSeenBy, Redirector } from './redirector.ts';

export interface AttachedDriverOptions {
  /** A compose project, or a label as `key=value`. */
  readonly attach: string;
  /** Services that are no nodes, whatever their names. */
  readonly without?: readonly string[];
  /** The image that the one of the relays is built from. */
  readonly base?: string | undefined;
  readonly runDirectory: string;
  readonly journal: Journal;
  readonly note: (text: string) => void;
}

const askAgainMs = 100;
const loopback = '127.0.0.1';
/**
 * Stands for a node that is down, because another container may have got its address. No program listens there, so
 * connections are refused.
 */
const nowhere = { host: loopback, port: 1 };

export function createAttachedDriver(options: AttachedDriverOptions): AttachedDriver {
  return new AttachedContainers(options);
}

class AttachedContainers implements AttachedDriver {
  readonly name = 'docker';
  readonly network: NodeNetwork = { cut: (edges) => this.#cut(edges) };
  readonly #options: AttachedDriverOptions;
  readonly #containers: NodeContainers;
  readonly #remedies: PendingRemedies;
  readonly #networks: NodeNetworks;
  readonly #addresses = new Map<string, Addresses>();
  #redirector: Redirector | undefined;
  #relays: AttachedRelays | undefined;
  /** The nodes that run, without jobs that have ended. */
  #running: readonly string[] = [];
  #engine: Engine | undefined;
  /** When the run attached, as Unix time. What the nodes printed earlier is not collected. */
  #sinceSeconds = 0;
  #disposed = false;

  constructor(options: AttachedDriverOptions) {
    this.#options = options;
    this.#remedies = new PendingRemedies(options.journal);
    this.#containers = new NodeContainers({
      address: () => this.#engine?.address ?? '',
      collectLog: (container, node) => this.#collectLog(container, node),
    });
    this.#containers.onExit((node, { restarts }) => {
      this.#relays?.nodeEnded(node);
      if (restarts)
        this.#followRestart(node).catch((error: unknown) => this.#containers.lose(error, `${node} was lost`));
    });
    this.#networks = new NodeNetworks({
      rulesOf: (node, edges) =>
        rulesFor(node, edges, this.#addresses, (...link) => this.#redirector?.proxiesBetween(...link) ?? []),
      run: (node, script) => this.#containers.run(node, script),
    });
  }

  async attach(nodes: Preparation['nodes']): Promise<ReadonlyMap<string, NodeAddress>> {
    const engine = await connectEngine();
    this.#engine = engine;
    const chosen = await this.#containers.verb('the containers could not be inspected', () =>
      this.#choose(engine.docker, nodes),
    );
    this.#sinceSeconds = Date.now() / 1000;
    for (const { node, id } of chosen) {
      this.#remedies.addContainer({ engine: engine.address, container: id, node });
      await this.#containers.verb(`${node} could not be watched`, () =>
        this.#containers.add(node, engine.docker.getContainer(id)).adopt(),
      );
    }
    const running = chosen.filter(({ hasEnded }) => !hasEnded);
    this.#running = running.map(({ node }) => node);
    const relays = new AttachedRelays({
      ...this.#options,
      engine,
      base: this.#options.base,
      containers: new Map(running.map(({ node, id }) => [node, id])),
      lost: (reason) => this.#containers.lose(reason, ''),
    });
    this.#relays = relays;
    const addresses = new Map<string, NodeAddress>();
    for (const { node, port, unpublished } of chosen) {
      const published = port === undefined ? nowhere : { host: loopback, port: port.published };
      addresses.set(node, unpublished === undefined ? published : await relays.openDoor(node, unpublished));
    }
    return addresses;
  }

  async relayCalls(arrive: (arrival: Arrival) => void): Promise<void> {
    await this.#relays?.intercept(arrive);
  }

  async openRedirects(): Promise<NatRedirects | undefined> {
    if (this.#engine === undefined || obstacleToReaching(this.#engine) !== undefined) return undefined;
    const hosts = new Map<string, string>();
    for (const [name, { container }] of this.#containers.all.filter(([node]) => this.#running.includes(node))) {
      await this.#readAddresses(name);
      hosts.set(name, await hostSeenBy(container, name));
    }
    const redirector = new Redirector({
      hosts,
      containerOf: (node) => this.#containers.get(node)?.container,
      addressesOf: (node) => this.#addresses.get(node),
      beforeChange: (node) => this.#remedies.add(node, 'stop-steering'),
    });
    this.#redirector = redirector;
    return {
      addressOf: (node, port) => {
        const host = this.#remedies.needs(node, 'start')
          ? undefined
          : [...(this.#addresses.get(node)?.values() ?? [])].flat()[0];
        return host === undefined ? nowhere : { host, port };
      },
      listenHost: (node) => hosts.get(node) ?? loopback,
      redirect: (routes) => redirector.redirect(routes),
    };
  }

  stop(name: string): Promise<void> {
    return this.#runWithRemedy(name, 'start', () => this.#containers.stop(name));
  }

  isDraining(name: string): Promise<boolean> {
    return this.#containers.isDraining(name);
  }

  kill(name: string): Promise<void> {
    return this.#runWithRemedy(name, 'start', () => this.#containers.kill(name));
  }

  async restart(name: string): Promise<void> {
    await this.#runWithRemedy(name, 'start', () => this.#containers.restart(name));
    this.#remedies.remove(name, 'start', 'resume');
    await this.#reconnect(name);
  }

  pause(name: string): Promise<void> {
    return this.#runWithRemedy(name, 'resume', () => this.#containers.pause(name));
  }

  async resume(name: string): Promise<void> {
    await this.#refuseIfStoppedByOthers(name);
    await this.#containers.resume(name);
    this.#remedies.remove(name, 'resume');
    await this.#networks.refresh(name);
  }

  status(name: string): Promise<NodeStatus> {
    return this.#containers.status(name);
  }

  onExit(listener: (node: string, exit: NodeExit) => void): () => void {
    return this.#containers.onExit(listener);
  }

  onLost(listener: (reason: Error) => void): () => void {
    return this.#containers.onLost(listener);
  }

  async dispose(): Promise<readonly string[]> {
    this.#disposed = true;
    const engine = this.#engine;
    if (engine === undefined) return [];
    await Promise.all(this.#containers.all.map(([name, node]) => this.#collectLog(node.container, name)));
    // Waits for verbs that are still running, then stops watching the containers.
    await Promise.allSettled(
      this.#containers.all.map(([name, node]) => this.#containers.verb(`${name} is busy`, () => node.stopWatching())),
    );
    const relaysLeft =
      (await this.#relays?.close().catch((error: unknown) => [`its relays: ${messageOf(error)}`])) ?? [];
    const left = await Promise.all(
      this.#remedies.all.map(async (pending) => {
        try {
          await this.#containers.verb(`${pending.node} could not be restored`, () =>
            applyRemedies(engine.docker, pending),
          );
          this.#remedies.remove(pending.node, ...pending.remedies);
          return [];
        } catch (error) {
          return [explainEngineError(error, `${pending.node} could not be restored`, engine.address).message];
        }
      }),
    );
    return [...relaysLeft, ...left.flat()];
  }

  async #choose(docker: Docker, nodes: Preparation['nodes']): Promise<readonly ChosenContainer[]> {
    const { attach, without } = this.#options;
    const listed = await docker.listContainers({ all: true, filters: { label: [labelFor(attach)] } });
    const chosen = chooseNodes(listed, nodes, attach, without);
    const problems = await Promise.all(
      chosen
        .filter(({ hasEnded }) => !hasEnded)
        .map(async (one) => restartProblem(await docker.getContainer(one.id).inspect(), one) ?? []),
    );
    if (problems.flat().length === 0) return chosen;
    throw new InfrastructureError(
      'deploy',
      `the containers of ${attach} could not be restored after a fault: ${problems.flat().join('; ')}`,
      'start them differently (docs/guides/drivers.md), or let the harness deploy the target: --driver docker without --attach',
    );
  }

  /** After a restart, others may have to look for a node elsewhere, and it has lost its rules. */
  async #reconnect(name: string): Promise<void> {
    await this.#readAddresses(name);
    this.#remedies.remove(name, 'stop-steering');
    await this.#redirector?.refresh();
    await this.#relays?.refresh(name);
    await this.#networks.refresh(name);
  }

  /** The engine restarts this node by its policy. */
  async #followRestart(name: string): Promise<void> {
    const isWaiting = async (): Promise<boolean> =>
      (await this.#containers.get(name)?.container.inspect())?.State.Restarting === true;
    while (!this.#disposed && (await isWaiting())) await sleep(askAgainMs);
    try {
      if (!this.#disposed) await this.#reconnect(name);
    } catch (error) {
      // If it has ended again, the next start is followed.
      if ((await this.status(name)).state !== 'exited') throw error;
    }
  }

  /** Writes the remedy into the journal, then carries out the verb that makes it necessary. */
  async #runWithRemedy(name: string, remedy: Remedy, verb: () => Promise<void>): Promise<void> {
    await this.#refuseIfStoppedByOthers(name);
    this.#remedies.add(name, remedy);
    await verb();
  }

  /**
   * Throws if the container is stopped or paused and the harness didn't do it. The harness must not start such a
   * container.
   */
  async #refuseIfStoppedByOthers(name: string): Promise<void> {
    const { state } = await this.status(name);
    if (this.#disposed) throw new Error(`${name} is left alone: the run is over`);
    if (state === 'running') return;
    if (this.#remedies.needs(name, 'start') || (state === 'paused' && this.#remedies.needs(name, 'resume'))) return;
    throw new InfrastructureError(
      'deploy',
      `${name} is ${state}, which was not the harness's doing, so it is left as it is`,
    );
  }

  async #cut(edges: readonly EdgeCut[]): Promise<NetworkCut> {
    const nodes = [...new Set(edges.flatMap(({ from, to }) => [from, to]))];
    // Read for every cut, because the user may have restarted a container or connected it to another network.
    await Promise.all(nodes.map((node) => this.#readAddresses(node)));
    for (const node of nodes) this.#remedies.add(node, 'open-network');
    return this.#networks.cut(edges);
  }

  async #readAddresses(name: string): Promise<void> {
    const container = this.#containers.get(name)?.container;
    if (container === undefined) return;
    this.#addresses.set(
      name,
      addressesOf(await this.#containers.verb(`${name} could not be inspected`, () => container.inspect())),
    );
  }

  /** Some containers have a log driver whose logs can't be read. The run goes on without the logs of these. */
  async #collectLog(container: Docker.Container, node: string): Promise<void> {
    const { runDirectory, note } = this.#options;
    try {
      await collectLog([container], node, runDirectory, this.#sinceSeconds);
    } catch (error) {
      note(explainEngineError(error, `the log of ${node} could not be read`, this.#engine?.address ?? '').message);
    }
  }
}
