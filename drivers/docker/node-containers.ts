/** Holds the containers of all nodes by name, carries out verbs on them, and tells listeners when one exits. */
import type Docker from 'dockerode';
import type { NodeExit, NodeStatus } from '../../core/contracts/driver.ts';
import { within } from '../../core/util/deadline.ts';
import { InfrastructureError } from '../../core/util/infrastructure-error.ts';
import { isDraining } from './draining.ts';
import { explainEngineError } from './engine-error.ts';
import { NodeContainer } from './node-container.ts';

export interface NodeContainersOptions {
  /** Time between the stop signal and SIGKILL. Default: the container's own. */
  readonly graceMs?: (node: string) => number;
  /** The engine's address, for messages. */
  readonly address: () => string;
  /**
   * Called before the exit listeners when a node has ended by itself, because the listeners read the end of its log.
   */
  readonly collectLog: (container: Docker.Container, node: string) => Promise<void>;
}

/** How long a verb may take in addition to the grace period. If the engine takes longer, it has failed. */
const verbTimeoutMs = 40_000;

export class NodeContainers {
  readonly #options: NodeContainersOptions;
  readonly #nodes = new Map<string, NodeContainer>();
  readonly #exitListeners = new Set<(node: string, exit: NodeExit) => void>();
  readonly #lostListeners = new Set<(reason: Error) => void>();

  constructor(options: NodeContainersOptions) {
    this.#options = options;
  }

  /** `memoryMb` is the container's memory limit. It is named in the message when the node runs out of memory. */
  add(name: string, container: Docker.Container, memoryMb?: number): NodeContainer {
    const node = new NodeContainer(container, memoryMb, {
      exited: (exit) => this.reportExit(name, container, exit),
      lost: (reason) => this.lose(reason, 'the container engine was lost'),
    });
    this.#nodes.set(name, node);
    return node;
  }

  async reportExit(name: string, container: Docker.Container, exit: NodeExit): Promise<void> {
    if (!exit.expected) await this.#options.collectLog(container, name);
    for (const listener of this.#exitListeners) listener(name, exit);
  }

  get(name: string): NodeContainer | undefined {
    return this.#nodes.get(name);
  }

  get all(): readonly (readonly [string, NodeContainer])[] {
    return [...this.#nodes];
  }

  stop(name: string): Promise<void> {
    const graceMs = this.#graceMsOf(name);
    return this.verb(`${name} could not be stopped`, () => this.#find(name).stop(graceMs), graceMs);
  }

  isDraining(name: string): Promise<boolean> {
    return within(verbTimeoutMs, isDraining(this.#find(name).container));
  }

  kill(name: string): Promise<void> {
    return this.verb(`${name} could not be killed`, () => this.#find(name).kill());
  }

  restart(name: string): Promise<void> {
    const graceMs = this.#graceMsOf(name);
    return this.verb(`${name} could not be restarted`, () => this.#find(name).restart(graceMs), graceMs);
  }

  pause(name: string): Promise<void> {
    return this.verb(`${name} could not be paused`, () => this.#find(name).pause());
  }

  resume(name: string): Promise<void> {
    return this.verb(`${name} could not be resumed`, () => this.#find(name).resume());
  }

  async status(name: string): Promise<NodeStatus> {
    const node = this.#nodes.get(name);
    return node === undefined ? { state: 'absent' } : this.verb(`${name} could not be inspected`, () => node.status());
  }

  /** Runs a script as root inside a node. Resolves with `undefined` if the node is paused or doesn't run. */
  run(name: string, script: string): Promise<string | undefined> {
    return this.verb(`the network of ${name} could not be changed`, () => this.#find(name).run(script));
  }

  /** Runs a verb with a deadline. If it fails, the error's message begins with `happened` and says what to do. */
  async verb<T>(happened: string, verb: () => Promise<T>, graceMs = 0): Promise<T> {
    try {
      return await within(verbTimeoutMs + graceMs, verb());
    } catch (error) {
      throw explainEngineError(error, happened, this.#options.address());
    }
  }

  lose(reason: unknown, happened: string): void {
    const error = explainEngineError(reason, happened, this.#options.address());
    for (const listener of this.#lostListeners) listener(error);
  }

  onExit(listener: (node: string, exit: NodeExit) => void): () => void {
    const added = (node: string, exit: NodeExit): void => listener(node, exit);
    this.#exitListeners.add(added);
    return () => void this.#exitListeners.delete(added);
  }

  onLost(listener: (reason: Error) => void): () => void {
    const added = (reason: Error): void => listener(reason);
    this.#lostListeners.add(added);
    return () => void this.#lostListeners.delete(added);
  }

  #graceMsOf(name: string): number {
    return this.#options.graceMs?.(name) ?? this.#nodes.get(name)?.ownGraceMs ?? 0;
  }

  #find(name: string): NodeContainer {
    const node = this.#nodes.get(name);
    if (node === undefined)
      throw new InfrastructureError(
        'deploy',
        `there is no node ${name}; there are: ${[...this.#nodes.keys()].join(', ') || 'none'}`,
      );
    return node;
  }
}
