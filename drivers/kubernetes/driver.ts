/** Attaches to the pods of one namespace. Agents hold all faults, so a killed run leaves nothing to recover. */
import { EventEmitter } from 'node:events';
import path from 'node:path';
import type {
  AttachedDriver,
  NodeAddress,
  NodeExit,
  NodeNetwork,
  NodePair,
  NodeStatus,
  Preparation,
  RelayedNode,
} from '../../core/contracts/driver.ts';
import type { Attaching, Obstacles } from '../../core/contracts/found.ts';
import type { Arrival } from '../../core/contracts/links.ts';
import { within } from '../../core/util/deadline.ts';
import { InfrastructureError } from '../../core/util/infrastructure-error.ts';
import { messageOf } from '../../core/util/message-of.ts';
import { type Cluster, hasAgents, silenceMs } from './agents.ts';
import { openApi, type Place } from './api.ts';
import { choosePods, obstaclesOfAll, refuseImpossible } from './choose-pods.ts';
import { isStaying, type List, type Pod, type Service } from './objects.ts';
import { PodLog } from './pod-log.ts';
import { backWithinMs, PodNode, type PodNodeOptions } from './pod-node.ts';
import { PodRelays } from './pod-relays.ts';
import { PodWatch } from './pod-watch.ts';
import { admissionOf } from './rights.ts';
import { loginVariablesOf } from './variables.ts';
import { hostNamesOf, outsiderAt, portsOf, wipedBy } from './workloads.ts';

export interface KubernetesOptions extends Place {
  readonly image: string;
  readonly runDirectory: string;
  readonly note: (text: string) => void;
}

/** From here on, a request with a dozen queries is late by a tenth of a second. */
const farMs = 5;
const firstBackOffMs = 10_000;
const containerStartsMs = 4000;

export class KubernetesDriver implements AttachedDriver {
  readonly name = 'kubernetes';
  readonly relayed = new Map<string, RelayedNode>();
  readonly variables = new Map<string, Readonly<Record<string, string>>>();
  readonly #options: KubernetesOptions;
  readonly #events = new EventEmitter<{ exit: [string, NodeExit]; lost: [Error] }>().setMaxListeners(0);
  readonly #nodes = new Map<string, PodNode>();
  readonly #kills = new Map<string, number>();
  readonly #relays = new PodRelays(
    (reason, node) => this.#relayEnded(reason, node),
    (text) => this.#remark?.(text),
  );
  /** Relays that have ended, until it is clear whether their pods have too. */
  readonly #doubts: Promise<unknown>[] = [];
  #cluster: Cluster | undefined;
  #heartbeat: NodeJS.Timeout | undefined;
  #remark: Attaching['remark'] | undefined;
  #services: readonly Service[] = [];
  #isOver = false;

  constructor(options: KubernetesOptions) {
    this.#options = options;
  }

  get obstacles(): Obstacles {
    return obstaclesOfAll([...this.#nodes.values()].map(({ obstacles }) => obstacles));
  }

  get network(): NodeNetwork | undefined {
    return this.obstacles.has('packets') ? undefined : { cut: this.#relays.relays.network.cut };
  }

  /** The kubelet restarts a container at once, then after 10 s, and from then on waits twice as long each time. */
  get restartsNodes(): NonNullable<AttachedDriver['restartsNodes']> {
    const kills = Math.max(0, ...this.#kills.values());
    const backOffMs = kills === 0 ? 0 : containerStartsMs + firstBackOffMs * 2 ** (kills - 1);
    return { expectedMs: Math.min(backOffMs, backWithinMs), longestMs: backWithinMs };
  }

  async attach(nodes: Preparation['nodes'], attaching: Attaching): Promise<ReadonlyMap<string, NodeAddress>> {
    const { context, namespace, image, note } = this.#options;
    const { signal } = attaching;
    this.#remark = attaching.remark;
    note(`context ${context}, namespace ${namespace}`);
    const api = await openApi(this.#options);
    const cluster = { api, image, pods: new PodWatch(api) };
    this.#cluster = cluster;
    const stopWaiting = (): void => cluster.pods.stop(signal.reason as Error);
    signal.addEventListener('abort', stopWaiting);
    try {
      signal.throwIfAborted();
      await cluster.pods.start(this.#lose);
      const chosen = await choosePods(cluster, nodes, attaching.readyWithinMs, note);
      await this.#addAgents(cluster, chosen, attaching);
      await this.#describe(cluster, chosen, attaching);
      return await this.#openDoors(nodes);
    } catch (cause) {
      if (cause instanceof InfrastructureError || signal.aborted) throw cause;
      throw new InfrastructureError('deploy', `can't attach to ${namespace}: ${messageOf(cause)}`, undefined, {
        cause,
      });
    } finally {
      signal.removeEventListener('abort', stopWaiting);
      signal.addEventListener('abort', () => cluster.pods.emit('change'));
    }
  }

  readonly openRedirects = (): Promise<undefined> => Promise.resolve(undefined);
  readonly relayCalls = (arrive: (arrival: Arrival) => void): Promise<void> => this.#relays.intercept(arrive);
  readonly status = (node: string): Promise<NodeStatus> => this.#named(node).status();
  readonly pause = (node: string): Promise<void> => this.#named(node).pause();
  readonly resume = (node: string): Promise<void> => this.#named(node).resume();
  readonly restart = (node: string): Promise<void> => this.#named(node).restart();

  kill(node: string): Promise<void> {
    this.#kills.set(node, (this.#kills.get(node) ?? 0) + 1);
    return this.#named(node).kill();
  }

  stop(node: string): Promise<void> {
    this.#kills.delete(node);
    return this.#named(node).stop();
  }

  spares(node: string, verb: 'pause' | 'kill' | 'stop'): boolean {
    const { obstacles, latestPod } = this.#named(node);
    return obstacles.has(verb) || wipedBy(latestPod, this.#services).some((one) => one === verb);
  }

  async calledOutside(): Promise<readonly NodePair[]> {
    const pods = [...this.#nodes.values()].map(({ latestPod }) => latestPod);
    const calls: NodePair[] = [];
    for (const from of this.#nodes.keys())
      for (const address of await this.#relays.calledBy(from)) {
        const to = outsiderAt(address, pods, this.#services);
        if (to !== undefined) calls.push({ from, to });
      }
    return calls;
  }

  onExit(listener: (node: string, exit: NodeExit) => void): () => void {
    this.#events.on('exit', listener);
    return () => void this.#events.off('exit', listener);
  }

  onLost(listener: (reason: Error) => void): () => void {
    this.#events.on('lost', listener);
    return () => void this.#events.off('lost', listener);
  }

  async dispose(): Promise<readonly string[]> {
    await Promise.all(this.#doubts);
    const wasTouched = this.#heartbeat !== undefined;
    this.#endAgents();
    if (this.#cluster === undefined) return [];
    const { api, pods } = this.#cluster;
    const haveEnded = (): boolean => ![...this.#nodes.values()].some(({ pod }) => hasAgents(pod));
    if (wasTouched) {
      const isConfirmed = await pods.until(haveEnded, 2 * silenceMs).catch(() => false);
      this.#options.note(
        `the agents ${isConfirmed ? 'have ended' : 'undo their faults and end by themselves'}; their ephemeral containers stay in the status of each pod until it is replaced`,
      );
    }
    pods.stop(new Error('the run has ended'));
    api.close();
    return [];
  }

  async #addAgents(
    cluster: Cluster,
    chosen: ReadonlyMap<string, Pod>,
    { uses, remark, signal }: Attaching,
  ): Promise<void> {
    const taken = new Set([...chosen.values()].map(({ metadata }) => metadata.uid));
    for (const [name, pod] of chosen) this.#nodes.set(name, await this.#nodeOf(cluster, pod, { name, taken, signal }));
    refuseImpossible(uses, this.obstacles);
    this.#options.note([...chosen].map(([name, { metadata }]) => `${name} is the pod ${metadata.name}`).join(', '));
    const all = [...this.#nodes.values()];
    this.#heartbeat = setInterval(() => {
      const answered = Promise.all([this.#relays.heartbeat(), ...all.map((node) => node.heartbeat())]);
      within(silenceMs, answered).catch(this.#lose);
    }, silenceMs / 5);
    // An ephemeral container can't be removed, so a wrong image should end up in only one pod.
    await all[0]?.attach();
    await Promise.all(all.slice(1).map((node) => node.attach()));
    refuseImpossible(uses, this.obstacles);
    for (const [name, { obstacles }] of this.#nodes)
      for (const [ability, { reason }] of obstacles)
        if (uses.has(ability)) remark(`${uses.get(ability)} can't hit ${name}: ${reason}`);
  }

  async #nodeOf(
    cluster: Cluster,
    pod: Pod,
    given: Pick<PodNodeOptions, 'name' | 'taken' | 'signal'>,
  ): Promise<PodNode> {
    const { name } = given;
    const admission = await admissionOf(cluster, pod);
    return new PodNode(pod, {
      ...cluster,
      ...admission,
      ...given,
      log: new PodLog(cluster, path.join(this.#options.runDirectory, 'logs', `${name}.log`), this.#lose),
      addRelay: (next) => this.#relays.add(cluster, name, next, admission.obstacles),
      removeRelay: () => this.#relays.remove(name),
      exited: (exit) => {
        this.#relays.relays.nodeEnded(name);
        this.#events.emit('exit', name, exit);
      },
      lost: this.#lose,
    });
  }

  async #describe({ api }: Cluster, chosen: ReadonlyMap<string, Pod>, { uses, remark }: Attaching): Promise<void> {
    const { items: services } = await api.ask<List<Service>>('GET', 'services');
    this.#services = services;
    for (const [name, pod] of chosen) {
      const [names, exposed] = [[name, ...hostNamesOf(pod, services, api.namespace)], portsOf(pod, services)];
      this.relayed.set(name, { ...this.#relays.relays.reach(name), names, exposed, published: new Map() });
      for (const verb of wipedBy(pod, services).filter((one) => uses.has(one)))
        remark(
          `${name} has no volume that outlasts ${uses.get(verb)} and is known to hold its data, so it is hit only if named, and may then lose them`,
        );
      if (uses.has('calls')) this.variables.set(name, await loginVariablesOf(api, pod));
    }
    const ms = await this.#relays.roundTripMs();
    const distance = `a round trip to a pod takes ${ms.toFixed(1)} ms`;
    if (ms < farMs) this.#options.note(distance);
    else if (!uses.has('calls')) remark(`${distance}, which is part of every latency`);
    else
      remark(
        `${distance}, and each request between pods makes two. That distorts time-outs: run the harness nearer to the cluster`,
      );
  }

  async #openDoors(nodes: Preparation['nodes']): Promise<ReadonlyMap<string, NodeAddress>> {
    const doors = new Map<string, NodeAddress>();
    for (const { name, ports = {} } of nodes) {
      const [port] = Object.values(ports);
      if (port !== undefined) doors.set(name, await this.#relays.relays.reach(name).openDoor(port));
    }
    return doors;
  }

  #relayEnded(reason: Error, node: string): void {
    const isGone = this.#cluster?.pods.until(() => !isStaying(this.#named(node).pod), 2000);
    if (isGone !== undefined) this.#doubts.push(isGone.then((gone) => gone ?? this.#lose(reason), this.#lose));
  }

  readonly #lose = (cause: unknown): void => {
    if (this.#isOver) return;
    const { context, namespace } = this.#options;
    const reason = new InfrastructureError(
      'deploy',
      `the run has lost the pods of ${namespace}: ${messageOf(cause)}`,
      `its faults undo themselves within ${silenceMs / 1000} s; see kubectl --context ${context} --namespace ${namespace} get pods`,
      { cause },
    );
    this.#events.emit('lost', reason);
    this.#endAgents();
    this.#cluster?.pods.stop(reason);
  };

  #endAgents(): void {
    this.#isOver = true;
    clearInterval(this.#heartbeat);
    for (const node of this.#nodes.values()) node.close();
    this.#relays.close();
  }

  #named(node: string): PodNode {
    const found = this.#nodes.get(node);
    if (found === undefined) throw new Error(`there is no node ${node}`);
    return found;
  }
}
