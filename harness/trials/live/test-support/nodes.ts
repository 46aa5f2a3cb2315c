/** Processes on virtual time. What one has in memory ends with it, as do its timers and its requests. */
import type { Driver } from '../../../../core/contracts/driver.ts';
import { nsOf } from '../../../../core/util/nanoseconds.ts';
import type { Time } from '../../../../nemesis/test-support/virtual-time.ts';
import type { NodeEnd } from '../../../learn/instance/running-system.ts';

/** One life of a node. */
export interface Process {
  readonly node: string;
  readonly pid: number;
  readonly isAlive: boolean;
  /** Rejects when it ends. */
  readonly ended: Promise<never>;
  /** Never settles once it has ended, so a program stops at its next `await`. */
  during<Value>(work: () => Promise<Value>): Promise<Value>;
  sleep(ms: number): Promise<void>;
  exit(): Promise<never>;
}

export interface NodeOptions {
  readonly startMs: number;
  readonly hasRestartPolicy: boolean;
  onStart(process: Process): void;
  onEnd(node: string): void;
}

export interface Nodes {
  readonly all: readonly { readonly name: string; readonly role: string }[];
  readonly ends: readonly NodeEnd[];
  readonly driver: Pick<Driver, 'status' | 'kill' | 'stop' | 'restart' | 'resume'>;
  /** Rejects if the node is not ready, or ends before the work does. */
  runOn<Value>(node: string, work: (process: Process) => Promise<Value> | Value): Promise<Value>;
  untilReady(): Promise<void>;
  /** Until `stop`. */
  readonly isStarted: boolean;
  stop(): void;
}

const never = (): Promise<never> => new Promise(() => undefined);

/** A role that is listed several times in a row has replicas. */
export function startNodes(time: Time, roles: readonly string[], options: NodeOptions): Nodes {
  const all = roles.map((role, at) => ({ name: `${role}-${at - roles.indexOf(role) + 1}`, role }));
  const running = new Map<string, { process: Process; ready: Promise<void>; isReady: boolean; end(): void }>();
  const ends: NodeEnd[] = [];
  let pids = 0;

  const end = (node: string, how: NodeEnd['how']): void => {
    running.get(node)?.end();
    running.delete(node);
    ends.push({ node, how, exit: how === 'killed' ? 'SIGKILL' : '1', at: nsOf(time.nowMs()) });
    options.onEnd(node);
    if (how === 'crashed') start(node);
  };

  const start = (node: string): void => {
    const over = Promise.withResolvers<void>();
    const ended = over.promise.then(() => Promise.reject(new Error(`${node} has ended`)));
    ended.catch(() => undefined);
    const process: Process = {
      node,
      ended,
      pid: ++pids,
      get isAlive() {
        return running.get(node)?.process === process;
      },
      during: (work) => (process.isAlive ? work().then((value) => (process.isAlive ? value : never())) : never()),
      sleep: (ms) => process.during(() => time.sleep(ms)),
      exit() {
        if (process.isAlive) end(node, options.hasRestartPolicy ? 'crashed' : 'died');
        return never();
      },
    };
    const life = { process, isReady: false, ready: time.sleep(options.startMs), end: over.resolve };
    running.set(node, life);
    void life.ready.then(() => {
      life.isReady = true;
      if (process.isAlive) options.onStart(process);
    });
  };

  for (const { name } of all) start(name);
  return {
    all,
    ends,
    driver: {
      status: async (node) => ({
        state: running.has(node) ? 'running' : 'exited',
        pid: running.get(node)?.process.pid ?? 0,
      }),
      kill: async (node) => end(node, 'killed'),
      // No simulated service drains.
      stop: async (node) => end(node, 'killed'),
      restart: async (node) => start(node),
      resume: () => Promise.reject(new Error('no trial pauses a node')),
    },
    async runOn(node, work) {
      const life = running.get(node);
      if (life?.isReady !== true) throw new Error(`${node} is down`);
      return Promise.race([work(life.process), life.process.ended]);
    },
    untilReady: async () => void (await Promise.all([...running.values()].map(({ ready }) => ready))),
    get isStarted() {
      return running.size > 0;
    },
    stop: () => running.clear(),
  };
}
