/** Runs each node in a container of its own. How the containers are connected is up to the run's network. */
import type Docker from 'dockerode';
import type {
  NodeExit,
  NodeNetwork,
  NodePlace,
  NodeSpec,
  NodeStatus,
  OwnAddresses,
  Preparation,
  RunDriver,
} from '../../core/contracts/driver.ts';
import { defined } from '../../core/util/defined.ts';
import { InfrastructureError } from '../../core/util/infrastructure-error.ts';
import type { Journal } from '../journal.ts';
import { bridgeNetwork } from './bridge-network.ts';
import { type ContainerLimits, containerFor, dataDirectory } from './container.ts';
import { connectEngine, type Engine } from './engine.ts';
import { engineAddress } from './engine-address.ts';
import { explainEngineError } from './engine-error.ts';
import { collectData, collectLog } from './evidence.ts';
import { describeExit } from './exit.ts';
import { ensureNodeImage, type NodeImage } from './image.ts';
import { nameOf } from './labels.ts';
import { NodeContainers } from './node-containers.ts';
import { ownNetworks } from './own-networks.ts';
import { removeRun } from './removal.ts';
import type { RunNetwork } from './run-network.ts';

export interface DockerDriverOptions {
  readonly runDirectory: string;
  readonly journal: Journal;
  readonly note: (text: string) => void;
  readonly limits: ContainerLimits;
  /** The harness is where nodes can have networks of their own. */
  readonly ownNetworks?: boolean;
  /**
   * An image with Node.js. When absent: the image of `scripts/container-engine.sh` if it exists, else Node.js's
   * official one.
   */
  readonly base?: string;
  /** The first of consecutive ports on which nodes are published. When absent, the driver looks for free ports. */
  readonly basePort?: number;
  /** Time between SIGTERM and SIGKILL. */
  readonly graceMs?: number;
}

interface Prepared {
  readonly engine: Engine;
  readonly image: NodeImage;
}

/**
 * The containers of a node, in their order: the one that prepared it, then one for each command that it was started
 * with.
 */
interface Life {
  readonly containers: Docker.Container[];
  /** The command of the latest container. */
  spec?: NodeSpec;
}

const defaultGraceMs = 5_000;

export function createDockerDriver(options: DockerDriverOptions): RunDriver {
  return new DockerContainers(options);
}

class DockerContainers implements RunDriver {
  readonly name = 'docker';
  readonly givesAddresses: true | undefined;
  readonly #options: DockerDriverOptions;
  readonly #containers: NodeContainers;
  readonly #lives = new Map<string, Life>();
  readonly #network: RunNetwork;
  #engine: Engine | undefined;
  #prepared: Prepared | undefined;
  #disposed = false;

  constructor(options: DockerDriverOptions) {
    const { runDirectory, basePort, journal } = options;
    const { runId } = journal;
    this.#options = options;
    this.#containers = new NodeContainers({
      graceMs: () => options.graceMs ?? defaultGraceMs,
      address: () => this.#engine?.address ?? '',
      collectLog: (_container, node) => collectLog(this.#lifeOf(node).containers, node, runDirectory),
    });
    this.givesAddresses = options.ownNetworks === true ? true : undefined;
    this.#network =
      options.ownNetworks === true
        ? ownNetworks({ runId, runDirectory })
        : bridgeNetwork({ runId, basePort, run: (node, script) => this.#containers.run(node, script) });
  }

  async prepare({ nodes, files, outside }: Preparation): Promise<ReadonlyMap<string, NodePlace>> {
    const { base, journal, note } = this.#options;
    const address = engineAddress();
    const engine = await connectEngine(address);
    const image = await ensureNodeImage(engine, { files, note, ...defined({ base }) });
    journal.append({ entry: 'made', driver: this.name, thing: { runId: journal.runId, engine: address } });
    this.#engine = engine;
    const sites = await this.#network.open(engine, image.name, nodes, outside);
    this.#prepared = { engine, image };
    const inside = { dataDirectory, nodeExecutable: 'node', pathOf: (file: string) => image.pathOf(file) };
    return new Map([...sites].map(([name, site]) => [name, { ...site, ...inside }]));
  }

  listenHost(): string {
    return this.#network.listenHost;
  }

  urlFrom(node: string, listener: { readonly host: string; readonly port: number }, callee: string): Promise<string> {
    return Promise.resolve(this.#network.urlFrom(node, listener, callee));
  }

  async start(spec: NodeSpec): Promise<void> {
    if (this.#disposed) throw new Error(`Cannot start ${spec.name}: the driver has been disposed.`);
    await this.#containers.verb(`${spec.name} could not be started`, async () => {
      const life = this.#lifeOf(spec.name);
      const existing = JSON.stringify(life.spec) === JSON.stringify(spec) ? this.#containers.get(spec.name) : undefined;
      if (existing !== undefined) return existing.start();
      // The command of a container can't be changed. The next one has the same data.
      const container = await this.#create(spec);
      life.spec = spec;
      return this.#containers.add(spec.name, container, this.#options.limits.memoryMb).start();
    });
  }

  async run(spec: NodeSpec): Promise<void> {
    const { limits, runDirectory } = this.#options;
    const failed = `${spec.name} could not be prepared`;
    const container = await this.#containers.verb(failed, async () => {
      const created = await this.#create(spec);
      await created.start();
      return created;
    });
    // This can take long, so there is no deadline.
    await container.wait();
    const exit = describeExit((await this.#containers.verb(failed, () => container.inspect())).State, limits.memoryMb);
    if (exit === '0') return;
    await collectLog(this.#lifeOf(spec.name).containers, spec.name, runDirectory);
    throw new InfrastructureError(
      'deploy',
      `${failed}: \`${spec.argv.join(' ')}\` ended with ${exit}`,
      `its output is in ${runDirectory}/logs/${spec.name}.log`,
    );
  }

  stop(name: string): Promise<void> {
    return this.#containers.stop(name);
  }

  isDraining(name: string): Promise<boolean> {
    return this.#containers.isDraining(name);
  }

  kill(name: string): Promise<void> {
    return this.#containers.kill(name);
  }

  async restart(name: string): Promise<void> {
    await this.#containers.restart(name);
    await this.#network.refresh(name);
  }

  pause(name: string): Promise<void> {
    return this.#containers.pause(name);
  }

  async resume(name: string): Promise<void> {
    await this.#containers.resume(name);
    await this.#network.refresh(name);
  }

  status(name: string): Promise<NodeStatus> {
    return this.#containers.status(name);
  }

  get network(): NodeNetwork | undefined {
    return this.#network.faults;
  }

  get addresses(): OwnAddresses | undefined {
    return this.#network.addresses;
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
    const { journal, runDirectory } = this.#options;
    const nodes = this.#containers.all;
    // A node that can't be stopped is no problem: `removeRun` below removes its container by force.
    await Promise.allSettled(nodes.map(([name]) => this.stop(name)));
    const collected = await Promise.allSettled(
      nodes.flatMap(([name, { container }]) => [
        collectLog(this.#lifeOf(name).containers, name, runDirectory),
        collectData(container, name, runDirectory),
      ]),
    );
    const missing = collected.find((result) => result.status === 'rejected');
    if (missing !== undefined)
      this.#containers.lose(missing.reason, 'the logs and data of the nodes could not be collected');
    try {
      const { left } = await removeRun(engine.docker, journal.runId);
      await this.#network.close();
      if (left.length === 0) journal.append({ entry: 'disposed' });
      return left;
    } catch (error) {
      return [
        `containers, network and volumes labelled with run ${journal.runId}: ${explainEngineError(error, 'not removed', engine.address).message}`,
      ];
    }
  }

  #lifeOf(node: string): Life {
    const life = this.#lives.get(node) ?? { containers: [] };
    this.#lives.set(node, life);
    return life;
  }

  async #create(spec: NodeSpec): Promise<Docker.Container> {
    if (this.#prepared === undefined) throw new Error(`no place was prepared for ${spec.name}`);
    const { engine, image } = this.#prepared;
    const { journal, limits } = this.#options;
    const { runId } = journal;
    const { containers } = this.#lifeOf(spec.name);
    const settings = containerFor(spec, {
      runId,
      image: image.name,
      connection: this.#network.connectionOf(spec.name),
      limits,
      cgroupParent: engine.cgroupParent,
      hasInit: engine.hasInit,
    });
    const number = containers.length === 0 ? '' : `-${containers.length + 1}`;
    const container = await engine.docker.createContainer({
      ...settings,
      name: nameOf(runId, `${spec.name}${number}`),
    });
    containers.push(container);
    return container;
  }
}
