/**
 * The runtime for tests. It simulates many nodes in one process, with a network and disks that can fail. Virtual time
 * passes only when the test says so. All randomness comes from the seed, so a test does the same in every run.
 *
 *     const world = createVirtualWorld({ seed: 1 });
 *     const replica = world.node('replica-1');
 *     const response = replica.runtime.transport.request({ … });
 *     await world.until(response);
 */
import type { LogFields, Logger } from './port.ts';
import { VirtualNetwork } from './virtual/network.ts';
import { createNode, type VirtualNode } from './virtual/node.ts';
import type { VirtualProcess } from './virtual/process.ts';
import { seededRandom } from './virtual/random.ts';
import { Timeline } from './virtual/timeline.ts';

export type { FaultyOperation, UnsyncedTail, VirtualDisk } from './virtual/disk.ts';
export type { CallPlan, Fate, VirtualCall, VirtualNetwork } from './virtual/network.ts';
export type { VirtualNode } from './virtual/node.ts';

export interface VirtualLogLine {
  readonly node: string;
  readonly level: 'info' | 'warn' | 'error';
  readonly event: string;
  readonly atMs: number;
  readonly fields: LogFields;
}

export interface VirtualWorld {
  readonly network: VirtualNetwork;
  /** The log lines of all nodes, in the order they were written. */
  readonly logs: readonly VirtualLogLine[];
  /** The true virtual time in milliseconds; a test starts at 0. The clocks of nodes can differ from it. */
  nowMs(): number;
  /** Returns the node with this name, and creates it on first use. */
  node(name: string): VirtualNode;
  /** Lets `ms` of virtual time pass, and runs everything that is due in that time. */
  advance(ms: number): Promise<void>;
  /** Runs everything that can run without time passing. */
  settle(): Promise<void>;
  /** Lets time pass until `promise` settles. Throws if that takes longer than `limitMs`. */
  until<Result>(promise: Promise<Result>, limitMs?: number): Promise<Result>;
}

export interface VirtualWorldOptions {
  readonly seed: number;
  readonly startWallMs?: number;
}

export function createVirtualWorld({ seed, startWallMs = Date.UTC(2030, 0, 1) }: VirtualWorldOptions): VirtualWorld {
  const timeline = new Timeline();
  const network = new VirtualNetwork(timeline);
  const logs: VirtualLogLine[] = [];
  const nodes = new Map<string, VirtualNode>();

  const logOf = (process: VirtualProcess): Logger => {
    const crashCount = process.crashCount;
    const write =
      (level: VirtualLogLine['level']) =>
      (event: string, fields: LogFields = {}) => {
        if (process.crashCount === crashCount)
          logs.push({ node: process.name, level, event, atMs: timeline.nowMs, fields });
      };
    return { info: write('info'), warn: write('warn'), error: write('error') };
  };

  return {
    network,
    logs,
    nowMs: () => timeline.nowMs,
    node: (name) => {
      let node = nodes.get(name);
      if (node === undefined) {
        node = createNode({ name, timeline, network, logOf, random: seededRandom(seed, name), startWallMs });
        nodes.set(name, node);
      }
      return node;
    },
    advance: (ms) => timeline.advance(ms),
    settle: () => timeline.settle(),
    until: async (promise, limitMs = 60_000) => {
      let settled = false;
      const markSettled = (): void => {
        settled = true;
      };
      promise.then(markSettled, markSettled);
      const limitAtMs = timeline.nowMs + limitMs;
      await timeline.settle();
      while (!settled) {
        if (!(await timeline.step(limitAtMs)))
          throw new Error(
            `the promise is still pending after ${limitMs} ms of virtual time, and nothing else is planned in that time`,
          );
      }
      return promise;
    },
  };
}
