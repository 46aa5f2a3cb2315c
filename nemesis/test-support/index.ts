/**
 * Simulates a target in virtual time, for tests of nemeses: nodes, links with rules, and requests that the rules act
 * on.
 */
import type { Driver, NodeState } from '../../core/contracts/driver.ts';
import type { FencingTarget } from '../../core/contracts/fencing.ts';
import type { FaultRule } from '../../core/contracts/links.ts';
import type { RetriesTarget } from '../../core/contracts/retries.ts';
import type { FaultRecord, TrafficRecord } from '../../core/evidence/index.ts';
import type { Nemesis, NemesisContext, PlannedFault, TargetProbe } from '../nemesis.ts';
import type { NodeFaultChange, NodeFaultState, NodeFaultSwitch } from '../node-fault-switch.ts';
import { createPlane, type FakeCall } from './simulated-links.ts';
import { createTime, type Time } from './virtual-time.ts';

export interface World {
  readonly context: NemesisContext;
  readonly signal: AbortSignal;
  readonly records: readonly TrafficRecord[];
  readonly states: ReadonlyMap<string, NodeState>;
  /** Actions of the driver, in order, for example `pause order-1`. */
  readonly verbs: readonly string[];
  readonly notes: readonly string[];
  readonly rules: ReadonlySet<FaultRule>;
  /** Faults inside nodes. Tests can read them, and set what the disks have counted. */
  readonly nodeFaults: FakeNodeFaults;
  nowMs(): number;
  call(call: FakeCall): Promise<TrafficRecord>;
  /** Calls `work` once per period, for the first time after one period. */
  every(periodMs: number, work: () => void): void;
  at(ms: number, work: () => void): void;
  abort(): void;
  /** Advances the virtual time until the promise settles. */
  run<T>(promise: Promise<T>): Promise<T>;
  /** Injects a fault and advances the virtual time until it has ended. */
  inject(nemesis: Nemesis, options?: PlannedFault['options']): Promise<FaultRecord>;
}

export interface WorldOptions {
  readonly driver?: Partial<Driver>;
  readonly target?: Partial<TargetProbe>;
  /** Properties of the target definition that only some nemeses read. */
  readonly definition?: FencingTarget & RetriesTarget;
  readonly random?: () => number;
  /** The nodes accept requests to break their clocks and disks, but do nothing. */
  readonly nodesIgnoreFaults?: true;
}

export interface FakeNodeFaults extends NodeFaultSwitch {
  readonly changes: readonly { readonly node: string; readonly change: NodeFaultChange }[];
  faultsOf(node: string): NodeFaultState['faults'];
  /** Sets what the disk of the node has counted. */
  count(node: string, disk: Partial<NodeFaultState['disk']>): void;
}

const roles: Readonly<Record<string, readonly string[]>> = {
  replica: ['replica-1', 'replica-2', 'replica-3'],
  order: ['order-1', 'order-2', 'order-3'],
  payment: ['payment-1', 'payment-2'],
};
const nodes = Object.values(roles).flat();

export function createWorld(options: WorldOptions = {}): World {
  const aborting = new AbortController();
  const time = createTime();
  const verbs: string[] = [];
  const notes: string[] = [];
  const states = new Map<string, NodeState>(nodes.map((node) => [node, 'running']));
  const { plane, rules, records, call } = createPlane(time, nodes);
  const nodeFaults = createNodeFaults(time, options.nodesIgnoreFaults === true, states);
  const context: NemesisContext = {
    driver: { ...fakeDriver(states, verbs), ...options.driver },
    plane,
    target: {
      leader: () => Promise.resolve({ node: 'order-2', token: 7 }),
      healthy: () => Promise.resolve(),
      replicas: roles['replica'] ?? [],
      nodes,
      nodesOfRole: (role) => roles[role] ?? [],
      definition: { leaderScope: 'orders', leaseKey: 'lease/orders', ...options.definition },
      addresses: new Map(),
      clockOf: () => Promise.resolve(undefined),
      ports: new Map(),
      versions: [],
      runVersion: () => Promise.resolve(true),
      leaseMs: 2000,
      nodeFaults: nodeFaults,
      ...options.target,
    },
    now: () => time.nowMs() * 1e6,
    sleep: time.sleep,
    random: options.random ?? (() => 0),
    note: (message) => void notes.push(message),
  };
  return {
    context,
    signal: aborting.signal,
    records,
    states,
    verbs,
    notes,
    rules,
    nodeFaults,
    nowMs: time.nowMs,
    call,
    every: (periodMs, work) => {
      const again = (): void => {
        work();
        time.after(periodMs, again);
      };
      time.after(periodMs, again);
    },
    at: (ms, work) => time.after(ms - time.nowMs(), work),
    abort: () => aborting.abort(new Error('the run was stopped')),
    run: time.run,
    inject: (nemesis, given = {}) =>
      time.run(
        nemesis.inject(
          { id: `${nemesis.name}-1`, nemesis: nemesis.name, atMs: 0, options: given },
          context,
          aborting.signal,
        ),
      ),
  };
}

function fakeDriver(states: Map<string, NodeState>, verbs: string[]): Driver {
  const pids = new Map(nodes.map((node, index) => [node, 100 + index]));
  let nextPid = 1000;
  const changeState = (verb: string, state: NodeState) => async (node: string) => {
    verbs.push(`${verb} ${node}`);
    states.set(node, state);
  };
  return {
    name: 'fake',
    stop: changeState('stop', 'exited'),
    kill: changeState('kill', 'exited'),
    pause: changeState('pause', 'paused'),
    async resume(node) {
      verbs.push(`resume ${node}`);
      if (states.get(node) === 'paused') states.set(node, 'running');
    },
    async restart(node) {
      verbs.push(`restart ${node}`);
      states.set(node, 'running');
      pids.set(node, nextPid++);
    },
    status: (node) => Promise.resolve({ state: states.get(node) ?? 'absent', pid: pids.get(node) ?? 0 }),
    dispose: () => Promise.resolve([]),
  };
}

const noFaults: NodeFaultState['faults'] = {
  clock: { offsetMs: 0, wallRate: 1, monotonicRate: 1 },
  disk: { full: false, syncDelayMs: 0, holdSyncs: false },
};

/**
 * Nodes whose clocks follow the faults, and whose disks have counted what the test sets. A node that is down does not
 * respond.
 */
function createNodeFaults(time: Time, ignoresFaults: boolean, states: ReadonlyMap<string, NodeState>): FakeNodeFaults {
  const changes: { readonly node: string; readonly change: NodeFaultChange }[] = [];
  const faults = new Map<string, NodeFaultState['faults']>();
  const skewedSinceMs = new Map<string, number>();
  const disks = new Map<string, NodeFaultState['disk']>();
  const faultsOf = (node: string): NodeFaultState['faults'] => faults.get(node) ?? noFaults;
  const read = (node: string): NodeFaultState => {
    if (states.get(node) === 'exited') throw new Error(`${node} is down`);
    const { clock } = faultsOf(node);
    const sinceMs = skewedSinceMs.get(node) ?? 0;
    const elapsedMs = time.nowMs() - sinceMs;
    return {
      faults: faultsOf(node),
      clock: {
        wallMs: sinceMs + clock.offsetMs + elapsedMs * clock.wallRate,
        monotonicMs: sinceMs + elapsedMs * clock.monotonicRate,
      },
      disk: disks.get(node) ?? { refusedAppends: 0, delayedSyncs: 0, unsyncedBytes: 0 },
    };
  };
  return {
    changes,
    faultsOf,
    count: (node, disk) => void disks.set(node, { refusedAppends: 0, delayedSyncs: 0, unsyncedBytes: 0, ...disk }),
    state: async (node) => read(node),
    apply: async (node, change) => {
      if (states.get(node) === 'exited') throw new Error(`${node} is down`);
      changes.push({ node, change });
      if (!ignoresFaults) {
        const before = faultsOf(node);
        faults.set(node, { clock: { ...before.clock, ...change.clock }, disk: { ...before.disk, ...change.disk } });
        if (change.clock !== undefined) skewedSinceMs.set(node, time.nowMs());
      }
      return read(node);
    },
  };
}

/** Is there at least one proof, and do all proofs hold? */
export function allHold({ proofs }: FaultRecord): boolean {
  return proofs.length > 0 && proofs.every(({ holds }) => holds);
}
