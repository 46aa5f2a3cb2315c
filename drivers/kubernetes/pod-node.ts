/** One node: a pod, the pods that replace it, and the agents in each. Kubernetes restarts it, and this only follows. */
import type { NodeExit, NodeStatus } from '../../core/contracts/driver.ts';
import type { Ability, Obstacles } from '../../core/contracts/found.ts';
import { defined } from '../../core/util/defined.ts';
import { anyUser, type Cluster, type Privilege, refusalOf, silenceMs, startAgent } from './agents.ts';
import { exitOf, isStaying, mainContainerOf, ownerOf, type Pod, runningIn, whyNotReady } from './objects.ts';
import type { PodLog } from './pod-log.ts';
import { type Admission, privilegeAdvice } from './rights.ts';
import { Tracer, tracerCommand } from './tracer.ts';
import { successorOf } from './workloads.ts';

export interface PodNodeOptions extends Cluster, Admission {
  readonly name: string;
  readonly log: PodLog;
  /** An interrupted run doesn't wait for the kubelet, which restarts the node anyway. */
  readonly signal: AbortSignal;
  /** The uids of all pods that are nodes, or were. */
  readonly taken: Set<string>;
  addRelay(pod: Pod): Promise<void>;
  removeRelay(): void;
  exited(exit: NodeExit): void;
  lost(reason: unknown): void;
}

/** A running container and its tracer. */
interface Life {
  readonly container: string;
  readonly tracer: Tracer;
  /** Resolves once the kubelet has confirmed its end. */
  readonly over: Promise<void>;
}

const reportedWithinMs = 20_000;
/** The kubelet's longest back-off is five minutes. */
export const backWithinMs = 360_000;

export class PodNode {
  readonly obstacles: Obstacles;
  readonly #options: PodNodeOptions;
  #pod: Pod;
  #privilege: Privilege;
  #life: Life | undefined;
  /** Counts its containers. It stands for the process id, which is 1 in each of them. */
  #lives = 0;
  #exit: string | undefined;
  #relayed: string | undefined;
  /** From `kill` or `stop` until `restart`. */
  #isTakenDown = false;
  #isPaused = false;
  #isClosed = false;

  constructor(pod: Pod, options: PodNodeOptions) {
    this.#options = options;
    this.#pod = pod;
    this.obstacles = options.obstacles;
    const { runAsUser, runAsGroup } = {
      ...anyUser,
      ...pod.spec.securityContext,
      ...mainContainerOf(pod).securityContext,
    };
    this.#privilege = options.tracesAsRoot ? 'SYS_PTRACE' : { runAsUser, runAsGroup };
  }

  /** As it is now. */
  get pod(): Pod | undefined {
    return this.#options.pods.all.get(this.#pod.metadata.uid);
  }

  /** Also if it has been deleted. */
  get latestPod(): Pod {
    return this.pod ?? this.#pod;
  }

  attach(): Promise<void> {
    const { pods, log } = this.#options;
    pods.on('change', () => log.follow(this.pod));
    return this.#equip(this.#pod);
  }

  async status(): Promise<NodeStatus> {
    const life = this.#life;
    const state = this.#isPaused ? await life?.tracer.ask('state') : 'running';
    if (state === undefined) await life?.over;
    const { pod } = this;
    if (this.#life === undefined || pod === undefined || this.#isTakenDown)
      return { state: 'exited', ...defined({ exit: this.#exit }) };
    const health = whyNotReady(pod) === undefined ? 'healthy' : 'starting';
    return { state: state === 'paused' ? state : 'running', pid: this.#lives, health };
  }

  async pause(): Promise<void> {
    this.#require('pause');
    this.#isPaused = true;
    await this.#tell('pause');
  }

  async resume(): Promise<void> {
    await this.#tell('resume');
    // The next answer comes only when the threads are free.
    await this.heartbeat();
    this.#isPaused = false;
  }

  kill(): Promise<void> {
    return this.#takeDown('kill', () => this.#tell('kill'));
  }

  stop(): Promise<void> {
    const { name, uid } = this.#pod.metadata;
    return this.#takeDown('stop', () => this.#options.api.ask('DELETE', `pods/${name}`, { preconditions: { uid } }));
  }

  /** Only waits. To delete a pod that a failed `kill` has left running could cost its data. */
  async restart(): Promise<void> {
    const { pods, name, signal } = this.#options;
    this.#isTakenDown = false;
    if (await pods.until(() => this.#life ?? signal.aborted, backWithinMs)) return;
    const why = this.pod === undefined ? 'no pod has replaced it' : whyNotReady(this.pod);
    throw new Error(`${name} was not back after ${backWithinMs / 1000} s: ${why}`);
  }

  async heartbeat(): Promise<void> {
    await this.#life?.tracer.ask('state');
  }

  close(): void {
    this.#isClosed = true;
    this.#life?.tracer.close();
  }

  #require(ability: Ability): void {
    const obstacle = this.obstacles.get(ability);
    if (obstacle !== undefined) throw new Error(`can't ${ability} ${this.#options.name}: ${obstacle.reason}`);
  }

  async #tell(command: 'pause' | 'resume' | 'kill'): Promise<void> {
    const life = this.#life;
    const answer = await life?.tracer.ask(command);
    if (answer === undefined) await life?.over;
    else if (answer !== 'ok') throw new Error(`can't ${command} ${this.#options.name}: ${answer}`);
  }

  async #takeDown(ability: 'kill' | 'stop', act: () => Promise<unknown>): Promise<void> {
    this.#require(ability);
    const life = this.#life;
    if (life === undefined) return;
    this.#isTakenDown = true;
    await act();
    const waitMs = reportedWithinMs + this.#graceMs;
    if (await this.#options.pods.until(() => this.#life !== life, waitMs)) return;
    throw new Error(`${this.#options.name} still ran after ${waitMs / 1000} s`);
  }

  get #graceMs(): number {
    return (this.#pod.spec.terminationGracePeriodSeconds ?? 30) * 1000;
  }

  async #equip(pod: Pod): Promise<void> {
    const { pods, log, addRelay, lost } = this.#options;
    const container = runningIn(pod) ?? '';
    this.#lives += 1;
    log.follow(pod);
    const relay = async (): Promise<void> => {
      if (this.#relayed !== pod.metadata.uid) await addRelay(pod);
      this.#relayed = pod.metadata.uid;
    };
    const traced = this.#startTracer(pod, container);
    // The relay may take longer to start than a tracer waits in silence.
    const beat = setInterval(
      () =>
        void traced.then(
          (one) => one.ask('state'),
          () => undefined,
        ),
      silenceMs / 5,
    );
    const [relayed] = await Promise.allSettled([relay(), traced]);
    clearInterval(beat);
    const tracer = await traced;
    if (relayed.status === 'rejected' || this.#isClosed) tracer.close();
    if (relayed.status === 'rejected') throw relayed.reason;
    const over = Promise.withResolvers<void>();
    this.#life = { container, tracer, over: over.promise };
    pods.emit('change');
    this.#awaitEnd(this.#life)
      .then(over.resolve)
      .then(() => this.#awaitNext(container))
      .catch(lost)
      .finally(over.resolve);
  }

  async #startTracer(pod: Pod, container: string, mayChangeUser = true): Promise<Tracer> {
    const privilege = this.#privilege;
    const command = tracerCommand(container, silenceMs);
    const tracer = new Tracer(await startAgent(this.#options, pod, { kind: 'tracer', privilege }, command));
    const reason = await tracer.ask('probe');
    if (reason === undefined) throw new Error(`the tracer in ${pod.metadata.name} can't start: ${await tracer.ended}`);
    // The image or the program may choose the user, which the pod doesn't tell.
    const [runAsUser, runAsGroup = 0] = /user (\d+):(\d+)/.exec(reason)?.slice(1).map(Number) ?? [];
    if (mayChangeUser && typeof privilege === 'object' && runAsUser !== undefined) {
      const user = { runAsUser, runAsGroup };
      const isOther = runAsUser !== privilege.runAsUser || runAsGroup !== privilege.runAsGroup;
      if (isOther && (await refusalOf(this.#options, pod, { kind: 'tracer', privilege: user })) === undefined) {
        tracer.close();
        this.#privilege = user;
        return this.#startTracer(pod, container, false);
      }
    }
    if (reason !== 'ok' && this.#lives === 1) {
      const advice =
        typeof privilege === 'object'
          ? `the agent needs SYS_PTRACE on this kernel: ${privilegeAdvice(this.#options.api.namespace)}`
          : "let the machine's kernel.yama.ptrace_scope, AppArmor and seccomp allow ptrace";
      for (const ability of ['pause', 'kill'] as const) this.obstacles.set(ability, { reason, advice });
    }
    return tracer;
  }

  async #awaitEnd({ container, tracer }: Life): Promise<void> {
    const { pods, name } = this.#options;
    const reason = await Promise.race([tracer.ended, pods.until(() => runningIn(this.pod) !== container)]);
    tracer.close();
    if (!(await this.#confirmEnd(container))) throw new Error(`the tracer of ${name} ended: ${String(reason)}`);
  }

  /** `false`: by what the kubelet says, this container still runs. */
  async #confirmEnd(container: string): Promise<boolean> {
    const { pods, log, removeRelay, exited } = this.#options;
    const hasEnded = (): boolean => runningIn(this.pod) !== container;
    if (this.#isClosed || !(await pods.until(() => hasEnded() || !isStaying(this.pod), reportedWithinMs))) return false;
    // The kubelet says nothing of a deleted pod until its relay has ended too.
    if (!isStaying(this.pod)) removeRelay();
    if (!(await pods.until(hasEnded, reportedWithinMs + this.#graceMs))) return false;
    this.#exit = exitOf(this.pod, container) ?? (isStaying(this.pod) ? 'an unknown code' : 'its pod was deleted');
    if (!this.#isTakenDown) await log.flush();
    this.#life = undefined;
    const restarts = isStaying(this.pod) || ownerOf(this.#pod) !== undefined || undefined;
    exited({ pid: this.#lives, exit: this.#exit, expected: this.#isTakenDown, ...defined({ restarts }) });
    pods.emit('change');
    return true;
  }

  async #awaitNext(ended: string): Promise<void> {
    const { pods, taken, removeRelay } = this.#options;
    const pod = await pods.until(() => {
      if (!isStaying(this.pod)) {
        removeRelay();
        this.#pod = successorOf(this.#pod, pods.all.values(), taken) ?? this.#pod;
        taken.add(this.#pod.metadata.uid);
      }
      const now = this.pod;
      return isStaying(now) && now.status.podIP !== undefined && (runningIn(now) ?? ended) !== ended && now;
    });
    if (pod === undefined || this.#isClosed) return;
    try {
      await this.#equip(pod);
    } catch (error) {
      // A service that starts before its database may end again at once.
      const container = runningIn(pod) ?? '';
      if (!(await this.#confirmEnd(container))) throw error;
      await this.#awaitNext(container);
    }
  }
}
