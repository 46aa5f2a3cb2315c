/**
 * The container of one node, across its restarts. Verbs on it run one after the other, and don't wait for those on
 * other nodes.
 */
import type Docker from 'dockerode';
import type { NodeExit, NodeStatus } from '../../core/contracts/driver.ts';
import { defined } from '../../core/util/defined.ts';
import { statusOf } from './engine-error.ts';
import { runScript } from './exec.ts';
import { describeExit } from './exit.ts';

const freezeAttempts = 20;
/** What the engine gives a container to stop, unless that says otherwise. */
const usualGraceSeconds = 10;

export interface ContainerProcess {
  readonly pid: number;
  /**
   * Resolves with the exit code or signal name when the process has ended. Rejects when the engine can't be reached.
   */
  readonly exited: Promise<string>;
}

export interface NodeContainerEvents {
  /**
   * The process has ended. `expected`: the driver was asked to end it. `status` reports the exit only after this has
   * resolved.
   */
  exited(exit: NodeExit): Promise<void>;
  /** The engine can't be reached any more. */
  lost(reason: unknown): void;
}

export class NodeContainer {
  readonly container: Docker.Container;
  readonly #memoryMb: number | undefined;
  readonly #events: NodeContainerEvents;
  readonly #watching = new AbortController();
  #process: ContainerProcess | undefined;
  #ending = false;
  #ownGraceMs = usualGraceSeconds * 1000;
  #queue: Promise<unknown> = Promise.resolve();

  constructor(container: Docker.Container, memoryMb: number | undefined, events: NodeContainerEvents) {
    this.container = container;
    this.#memoryMb = memoryMb;
    this.#events = events;
  }

  /** The grace period with which an adopted container was created. */
  get ownGraceMs(): number {
    return this.#ownGraceMs;
  }

  start(): Promise<void> {
    return this.#enqueue(() => this.#launch());
  }

  /**
   * The container's stop signal, and SIGKILL after the grace period. The engine resumes a paused container, which then
   * handles the signal first.
   */
  stop(graceMs: number): Promise<void> {
    return this.#enqueue(() => this.#end(() => this.container.stop({ t: Math.ceil(graceMs / 1000) })));
  }

  kill(): Promise<void> {
    // Sent without waiting for the queue: a stop may still be in its grace period. The queued verbs then find that the
    // process is gone.
    this.#ending = true;
    const killed = ignoring([404, 409], this.container.kill({ signal: 'SIGKILL' }));
    return this.#enqueue(() => this.#end(() => killed));
  }

  /** If `work` ends the process, that counts as the kill, and `work` is not waited for any longer. */
  async killAfter(work: () => Promise<unknown>): Promise<void> {
    this.#ending = true;
    await Promise.race([work(), this.#process?.exited]);
    await this.kill();
  }

  restart(graceMs: number): Promise<void> {
    return this.#enqueue(async () => {
      await this.#end(() => this.container.stop({ t: Math.ceil(graceMs / 1000) }));
      await this.#launch();
    });
  }

  pause(): Promise<void> {
    return this.#enqueue(async () => {
      const state = (await this.#inspect())?.State;
      // A container that is down, if only between two starts by its restart policy, has no process to pause.
      if (state?.Running === true && !state.Paused && !state.Restarting) await freeze(this.container);
    });
  }

  resume(): Promise<void> {
    return this.#enqueue(async () => {
      if ((await this.#inspect())?.State.Paused === true) await this.container.unpause();
    });
  }

  /**
   * Runs a script as root. Resolves with `undefined` if the container is paused or doesn't run. It waits its turn like
   * the verbs, because a script would hang if the container were paused meanwhile.
   */
  run(script: string): Promise<string | undefined> {
    return this.#enqueue(async () => {
      try {
        return await runScript(this.container, script);
      } catch (error) {
        const state = (await this.#inspect())?.State;
        // `kill` doesn't wait for its turn, so it may have ended the script together with the node.
        if (this.#ending || state === undefined || !state.Running || state.Paused) return undefined;
        throw error;
      }
    });
  }

  async status(): Promise<NodeStatus> {
    const found = await this.#inspect();
    if (found === undefined || found.State.Status === 'created') return { state: 'absent' };
    const { State } = found;
    const pid = this.#process === undefined ? {} : { pid: this.#process.pid };
    if (State.Paused) return { state: 'paused', ...pid };
    if (State.Restarting) return { state: 'exited', ...pid, exit: describeExit(State, this.#memoryMb) };
    if (State.Running) return { state: 'running', pid: State.Pid, ...defined({ health: healthIn(State) }) };
    // Waits until the exit was reported, so that the node's log is in the run directory by then.
    const exit = await this.#process?.exited;
    return { state: 'exited', ...pid, ...defined({ exit }) };
  }

  /** Watches a container that runs already. */
  adopt(): Promise<void> {
    return this.#enqueue(async () => {
      const { State, Config } = await this.container.inspect();
      const seconds = (Config as { readonly StopTimeout?: number } | undefined)?.StopTimeout ?? usualGraceSeconds;
      // -1 lets the engine wait for ever, which a fault must not.
      if (seconds >= 0) this.#ownGraceMs = seconds * 1000;
      this.#watch(State.Pid);
    });
  }

  /** Reports nothing about the container from now on. */
  stopWatching(): Promise<void> {
    return this.#enqueue(async () => this.#watching.abort());
  }

  async #launch(): Promise<void> {
    this.#ending = false;
    await this.container.start();
    this.#watch((await this.container.inspect()).State.Pid);
  }

  #watch(pid: number): void {
    const exited = this.#waitForExit(pid);
    this.#process = { pid, exited };
    exited.catch((reason: unknown) => {
      if (!this.#watching.signal.aborted) this.#events.lost(reason);
    });
  }

  async #waitForExit(pid: number): Promise<string> {
    const { StatusCode } = (await this.container.wait({
      condition: 'not-running',
      abortSignal: this.#watching.signal,
    })) as {
      readonly StatusCode: number;
    };
    const found = await this.#inspect();
    const exit = describeExit({ ExitCode: StatusCode, OOMKilled: found?.State.OOMKilled ?? false }, this.#memoryMb);
    // The engine counts a container as running while it waits to restart it.
    const restarts = !this.#ending && found?.State.Running === true;
    if (restarts) this.#watch(found.State.Pid);
    await this.#events.exited({ pid, exit, expected: this.#ending, ...(restarts ? { restarts } : {}) });
    return exit;
  }

  /** Resolves once the process is gone and its exit code is known. */
  async #end(endProcess: () => Promise<unknown>): Promise<void> {
    if (this.#process === undefined) return;
    if ((await this.#inspect())?.State.Running === true) this.#ending = true;
    // 304: the container was stopped already. 404 and 409: it has ended or was removed since.
    await ignoring([304, 404, 409], endProcess());
    await this.#process.exited;
  }

  async #inspect(): Promise<Docker.ContainerInspectInfo | undefined> {
    try {
      return await this.container.inspect();
    } catch (error) {
      if (statusOf(error) === 404) return undefined;
      throw error;
    }
  }

  #enqueue<T>(verb: () => Promise<T>): Promise<T> {
    const turn = this.#queue.then(verb, verb);
    this.#queue = turn.catch(() => undefined);
    return turn;
  }
}

function healthIn({ Health }: Docker.ContainerInspectInfo['State']): NodeStatus['health'] {
  return (['starting', 'healthy', 'unhealthy'] as const).find((health) => health === Health?.Status);
}

/**
 * Pauses a container, with several attempts. On a busy machine the kernel may take too long to stop every thread. The
 * container runtime then resumes them all and reports that it was unable to freeze the container.
 */
async function freeze(container: Pick<Docker.Container, 'pause'>): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      await container.pause();
      return;
    } catch (error) {
      if (attempt === freezeAttempts || !/unable to freeze/.test(String(error))) throw error;
    }
  }
}

async function ignoring(statuses: readonly number[], work: Promise<unknown>): Promise<void> {
  try {
    await work;
  } catch (error) {
    if (!statuses.includes(statusOf(error) ?? 0)) throw error;
  }
}
