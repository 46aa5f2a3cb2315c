/**
 * Runs a compose project through the user's own `docker compose`. It needs the engine's socket and nothing else: all
 * connections reach the harness through relays.
 */

import type Docker from 'dockerode';
import type {
  NodeExit,
  NodeNetwork,
  NodeStatus,
  ProjectDriver,
  ProjectStart,
  RelayedNode,
} from '../../../core/contracts/driver.ts';
import type { ComposeProject } from '../../../core/contracts/project.ts';
import type { SqliteFile } from '../../../core/contracts/sqlite-files.ts';
import type { StackReader } from '../../../core/contracts/stacks.ts';
import type { Volume } from '../../../core/contracts/volumes.ts';
import { counted } from '../../../core/util/counted.ts';
import { withDeadline, within } from '../../../core/util/deadline.ts';
import type { Journal } from '../../journal.ts';
import { isInside, loopbackUp } from '../../networks/enter.ts';
import { runTool } from '../../networks/tools.ts';
import { Relays } from '../../relay/relays.ts';
import { connectEngine, type Engine } from '../engine.ts';
import { explainEngineError } from '../engine-error.ts';
import { collectLog } from '../evidence.ts';
import { labelsOf } from '../labels.ts';
import { NodeContainers } from '../node-containers.ts';
import { execRelay, placeOf } from '../relay-stream.ts';
import { removeProject, removeRun } from '../removal.ts';
import { writeAuthority } from './authority.ts';
import { type ComposeSettings, requireCompose, runCompose } from './command.ts';
import { type CreatedProject, createProject, exposedBy } from './create.ts';
import { explainFailedStart } from './failed-start.ts';
import { passesHealthCheck } from './health-checks.ts';
import { holderOf, nameServer } from './holders.ts';
import { placeHooks } from './hooks.ts';
import { openStacks } from './stacks.ts';
import { type OpenVolumes, openVolumes } from './volumes.ts';

export interface ComposeDriverOptions {
  readonly project: ComposeProject;
  readonly runDirectory: string;
  readonly runsDirectory: string;
  readonly journal: Journal;
  readonly note: (text: string) => void;
  readonly leavesPortsOut?: boolean | undefined;
  /** The image that the one of the relays is built from. */
  readonly base: string | undefined;
}

/** For work on all containers at once. */
const engineWorksMs = 180_000;

export class ComposeDriver implements ProjectDriver {
  readonly name = 'docker';
  readonly #options: ComposeDriverOptions;
  readonly #watched: NodeContainers;
  /** Of the nodes, from their creation on. They are watched only once compose has started them. */
  readonly #containers = new Map<string, Docker.Container>();
  readonly #volumes: OpenVolumes[] = [];
  #engine: Engine | undefined;
  #relays: Relays | undefined;
  #created: (CreatedProject & { readonly settings: ComposeSettings }) | undefined;

  constructor(options: ComposeDriverOptions) {
    this.#options = options;
    this.#watched = new NodeContainers({
      address: () => this.#engine?.address ?? '',
      collectLog: (_container, node) => this.collectLog(node),
    });
    this.#watched.onExit((node) => this.#relays?.nodeEnded(node));
  }

  get network(): NodeNetwork | undefined {
    return this.#relays?.network;
  }

  async createProject(start: ProjectStart): Promise<ReadonlyMap<string, RelayedNode>> {
    const { nodes, variables, signal, arrive, outside, hooks } = start;
    const { project, journal } = this.#options;
    const { runId } = journal;
    if (isInside(process.env)) await runTool(loopbackUp);
    const [engine] = await Promise.all([connectEngine(), requireCompose()]);
    const { address } = engine;
    journal.append({ entry: 'made', driver: this.name, thing: { runId, engine: address, holds: 'project' } });
    this.#engine = engine;
    const { invocation } = project;
    const settings = { ...invocation, address, variables: { ...invocation.variables, ...variables }, runId };
    const relays = new Relays({
      arrive,
      onUnknownName: outside?.onUnknownName,
      lost: (reason) => this.#watched.lose(reason, ''),
    });
    this.#relays = relays;
    try {
      const created = await createProject({ ...this.#options, engine, settings, nodes, outside, hooks, signal });
      this.#created = { ...created, settings };
      return await within(engineWorksMs, this.#connect(engine.docker, created, relays, start));
    } catch (error) {
      signal.throwIfAborted();
      throw explainEngineError(error, 'the project could not be created', address);
    }
  }

  async up(signal: AbortSignal, timeoutMs: number, only?: readonly string[]): Promise<void> {
    if (this.#created === undefined) throw new Error('the project was not created');
    const { settings, model } = this.#created;
    // Without `--no-deps`, compose would run the jobs again that these nodes depend on.
    const words = ['up', '--detach', '--no-recreate', '--pull', 'never', ...(only ? ['--no-deps', ...only] : [])];
    const containers = new Map([...this.#containers].filter(([node]) => only?.includes(node) ?? true));
    const { failed, all, isLate } = await withDeadline(signal, timeoutMs, async (deadline) => ({
      ...(await runCompose(settings, words, deadline, model)),
      isLate: deadline.aborted,
    }));
    signal.throwIfAborted();
    await this.#watched.verb('the project could not be watched', async () => {
      if (failed) throw await explainFailedStart(containers, all, isLate ? timeoutMs : undefined);
      await Promise.all([...containers].map(([node, container]) => this.#watch(node, container)));
    });
  }

  stop(node: string): Promise<void> {
    return this.#watched.stop(node);
  }

  isDraining(node: string): Promise<boolean> {
    return this.#watched.isDraining(node);
  }

  /** After this, the engine applies no restart policy until the node is started again. */
  kill(node: string): Promise<void> {
    return this.#watched.kill(node);
  }

  restart(node: string): Promise<void> {
    return this.#watched.restart(node);
  }

  pause(node: string): Promise<void> {
    return this.#watched.pause(node);
  }

  resume(node: string): Promise<void> {
    return this.#watched.resume(node);
  }

  status(node: string): Promise<NodeStatus> {
    return this.#watched.status(node);
  }

  async passesHealthCheck(node: string): Promise<boolean> {
    const container = this.#containers.get(node);
    // The container may end meanwhile, or the check may hang.
    return container !== undefined && passesHealthCheck(container).catch(() => false);
  }

  async collectLog(node: string): Promise<void> {
    const container = this.#containers.get(node);
    if (container === undefined) return;
    await this.#watched.verb(`the log of ${node} could not be read`, () =>
      collectLog([container], node, this.#options.runDirectory),
    );
  }

  async openVolumes(nodes: readonly string[]): Promise<readonly Volume[]> {
    if (this.#engine === undefined || this.#created === undefined) throw new Error('the project was not created');
    const { project, journal, runsDirectory } = this.#options;
    const opening = openVolumes(new Map([...this.#containers].filter(([node]) => nodes.includes(node))), {
      docker: this.#engine.docker,
      image: this.#created.relayImage,
      labels: labelsOf(journal.runId),
      mountAsIs: project.mountAsIs,
      runsDirectory,
    });
    const opened = await within(engineWorksMs, opening);
    this.#volumes.push(opened);
    return opened.volumes;
  }

  async findSqlite(): Promise<readonly SqliteFile[]> {
    return this.#volumes.at(-1)?.findSqlite() ?? [];
  }

  async openStacks(name: string): Promise<StackReader | undefined> {
    const [node, docker, image] = [this.#watched.get(name), this.#engine?.docker, this.#created?.relayImage];
    if (node === undefined || docker === undefined || image === undefined) return undefined;
    return within(engineWorksMs, openStacks(node, { docker, image, labels: labelsOf(this.#options.journal.runId) }));
  }

  onExit(listener: (node: string, exit: NodeExit) => void): () => void {
    return this.#watched.onExit(listener);
  }

  onLost(listener: (reason: Error) => void): () => void {
    return this.#watched.onLost(listener);
  }

  /** The logs are read first: what services say while their peers are removed is no evidence. */
  async dispose(): Promise<readonly string[]> {
    const engine = this.#engine;
    if (engine === undefined) return [];
    const { journal } = this.#options;
    const collected = await Promise.allSettled([...this.#containers.keys()].map((node) => this.collectLog(node)));
    const missing = collected.find((result) => result.status === 'rejected');
    if (missing !== undefined) this.#watched.lose(missing.reason, '');
    await Promise.allSettled(
      this.#watched.all.map(([name, node]) => this.#watched.verb(name, () => node.stopWatching())),
    );
    this.#relays?.close();
    for (const opened of this.#volumes) opened.close();
    try {
      const { left } = await within(
        engineWorksMs,
        (this.#created === undefined ? removeProject : removeRun)(engine.docker, journal.runId),
      );
      if (left.length === 0) journal.append({ entry: 'disposed' });
      return left;
    } catch (error) {
      const { message } = explainEngineError(error, 'not removed', engine.address);
      return [`containers, networks and volumes labelled with run ${journal.runId}: ${message}`];
    }
  }

  /** A service may have ended and been restarted while compose waited for another. */
  async #watch(node: string, container: Docker.Container): Promise<void> {
    const { RestartCount } = await container.inspect();
    if (RestartCount > 0)
      await this.#watched.reportExit(node, container, {
        pid: 0,
        exit: counted`${RestartCount} time[s]`,
        expected: false,
        restarts: true,
      });
    await this.#watched.add(node, container).adopt();
  }

  /** Starts the holders and their relays. */
  async #connect(
    docker: Docker,
    { model, nodes }: CreatedProject,
    relays: Relays,
    start: ProjectStart,
  ): Promise<Map<string, RelayedNode>> {
    const { outside } = this.#options.project;
    const standIns = start.outside?.standIns ?? [];
    const label = [`com.docker.compose.project=${model.name}`];
    const listed = await docker.listContainers({ all: true, filters: { label } });
    const infoOf = (service: string): Docker.ContainerInfo => {
      const found = listed.find(({ Labels }) => Labels['com.docker.compose.service'] === service);
      if (found === undefined) throw new Error(`compose has made no container for ${service}`);
      return found;
    };
    for (const node of nodes.keys()) this.#containers.set(node, docker.getContainer(infoOf(node).Id));
    const owners = [...nodes].flatMap(([node, { owner }]) => (owner === node ? [node] : []));
    const started = await Promise.allSettled(
      [...owners, ...outside, ...standIns].map(async (owner) => {
        const holder = docker.getContainer(infoOf(holderOf(owner)).Id);
        await holder.start();
        if (owner === standIns[0]) await writeAuthority(holder, start.ca ?? '');
        const place = placeOf(await holder.inspect());
        const settings = { acceptsAll: !nodes.has(owner), confinedWithout: place.hosts, nameServer };
        await relays.add(owner, place, await execRelay(holder));
        await relays.intercept(owner, settings);
      }),
    );
    for (const result of started) if (result.status === 'rejected') throw result.reason;
    const [first] = owners;
    if (start.hooks !== undefined && first !== undefined)
      await placeHooks(start.hooks, docker.getContainer(infoOf(holderOf(first)).Id), this.#containers);
    const relayed = new Map<string, RelayedNode>();
    for (const [node, { owner, names, published }] of nodes) {
      if (owner === undefined) continue;
      relays.share(node, owner);
      relayed.set(node, {
        ...relays.reach(node),
        names,
        published,
        exposed: await exposedBy(docker, infoOf(node).ImageID),
      });
    }
    return relayed;
  }
}
