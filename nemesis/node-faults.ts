/**
 * What all faults of clocks and disks share: switching them on and off inside the nodes, and checking that they are on.
 */

import type { FaultRecorder } from './fault-recorder.ts';
import type { NemesisContext, PlannedFault } from './nemesis.ts';
import type { NodeFaultChange, NodeFaultState, NodeFaultSwitch } from './node-fault-switch.ts';
import { waitFor } from './wait.ts';

/** A paused node responds only after it is resumed. A node that hasn't responded after this time is restarted. */
const healTimeoutMs = 20_000;

export function requireSwitch(fault: PlannedFault, { target }: Pick<NemesisContext, 'target'>): NodeFaultSwitch {
  if (target.nodeFaults === undefined)
    throw new Error(`${fault.nemesis}: the nodes of this target cannot break their own clocks and disks`);
  return target.nodeFaults;
}

/** For targets without a switch: what the driver can break from outside. */
export function requireMachine<const Part extends 'disks' | 'clocks'>(
  fault: PlannedFault,
  part: Part,
  { driver }: Pick<NemesisContext, 'driver'>,
): NonNullable<NemesisContext['driver'][Part]> {
  const breakable = driver[part];
  if (breakable === undefined) {
    throw new Error(
      `${fault.nemesis}: the nodes of this target cannot break their own clocks and disks, and the driver ${driver.name} can't either`,
    );
  }
  return breakable;
}

/** Throws unless all `nodes` are replicas: only replicas store data on disk. */
export function requireDisks(
  fault: PlannedFault,
  nodes: readonly string[],
  { target }: Pick<NemesisContext, 'target'>,
): void {
  const diskless = nodes.filter((node) => !target.replicas.includes(node));
  if (diskless.length > 0)
    throw new Error(
      `${fault.nemesis}: no data on disk at ${diskless.join(', ')}; expected one of ${target.replicas.join(', ')}`,
    );
}

/**
 * Switches a fault on in these nodes, runs `work` with their states at that moment, and then always switches the fault
 * off in all of them. A node that has exited needs no healing: it starts without faults. Throws if a node had to be
 * restarted because it did not switch the fault off.
 */
export async function whileBroken<Result>(
  {
    fault,
    nodes,
    change,
    healing,
  }: { fault: PlannedFault; nodes: readonly string[]; change: NodeFaultChange; healing: NodeFaultChange },
  context: NemesisContext,
  signal: AbortSignal,
  work: (before: ReadonlyMap<string, NodeFaultState>) => Promise<Result>,
): Promise<Result> {
  const faults = requireSwitch(fault, context);
  const broken: string[] = [];
  const before = new Map<string, NodeFaultState>();
  try {
    for (const node of nodes) {
      // Noted before the request: the node may switch the fault on although its response is lost.
      broken.push(node);
      before.set(node, await faults.apply(node, change, signal));
    }
    return await work(before);
  } finally {
    await healAll(fault, broken, healing, context);
  }
}

async function healAll(
  fault: PlannedFault,
  nodes: readonly string[],
  healing: NodeFaultChange,
  context: NemesisContext,
): Promise<void> {
  const faults = requireSwitch(fault, context);
  const outcomes = await Promise.all(
    nodes.map(async (node) => ({ node, healed: await heal(node, healing, faults, context) })),
  );
  const unhealed = outcomes.flatMap(({ node, healed }) => (healed ? [] : [node]));
  if (unhealed.length === 0) return;
  // Without this, the target would be judged with a broken clock or disk. A restarted node has no faults.
  await Promise.all(unhealed.map((node) => context.driver.restart(node)));
  throw new Error(
    `${fault.nemesis}: ${unhealed.join(', ')} did not switch the fault off within ${healTimeoutMs} ms and had to be restarted`,
  );
}

async function heal(
  node: string,
  healing: NodeFaultChange,
  faults: NodeFaultSwitch,
  context: NemesisContext,
): Promise<boolean> {
  // Not the signal of the run: a run that is stopped must heal its nodes too.
  const { signal } = new AbortController();
  const healed = await waitFor(
    context,
    async () => {
      if ((await context.driver.status(node)).state === 'exited') return true;
      await faults.apply(node, healing, signal);
      return true;
    },
    healTimeoutMs,
    signal,
  );
  return healed === true;
}

/**
 * Reads the state of each node, and records as a proof whether the fault is still on there. Nodes that don't respond
 * are left out.
 */
export async function statesOf(
  fault: PlannedFault,
  nodes: readonly string[],
  isOn: (state: NodeFaultState) => boolean,
  recorder: FaultRecorder,
  context: NemesisContext,
): Promise<ReadonlyMap<string, NodeFaultState>> {
  const faults = requireSwitch(fault, context);
  const { signal } = new AbortController();
  const states = new Map<string, NodeFaultState>();
  await Promise.all(
    nodes.map(async (node) => {
      const state = await faults.state(node, signal).catch(() => undefined);
      if (state !== undefined) states.set(node, state);
    }),
  );
  for (const node of nodes) {
    const state = states.get(node);
    recorder.prove(
      `the fault stayed on in ${node} until it was healed`,
      state !== undefined && isOn(state),
      state === undefined ? 'the node did not respond' : undefined,
    );
  }
  return states;
}
