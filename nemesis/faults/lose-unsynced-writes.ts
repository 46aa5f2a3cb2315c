/**
 * Simulates a power failure at replicas: kills them and drops all data that they had not synced. Before the kill, the
 * fault holds their syncs for a moment, so that there is unsynced data. A replica that waits for its syncs acknowledges
 * nothing during that time. A replica that doesn't wait loses writes that it acknowledged. (Pillai et al., "All File
 * Systems Are Not Created Equal", OSDI 2014; Alagappan et al., "Correlated Crash Vulnerabilities", OSDI 2016.)
 */

import * as facts from '../../core/evidence/facts.ts';
import type { FaultRecord } from '../../core/evidence/index.ts';
import { startRecording } from '../fault-recorder.ts';
import type { Nemesis, NemesisContext, PlannedFault } from '../nemesis.ts';
import { requireDisks, requireMachine, requireSwitch, statesOf, whileBroken } from '../node-faults.ts';
import { millisecondsOf, readOptions } from '../options.ts';
import { takeNodesDown } from '../outage.ts';
import { chooseNodes, targetOptions } from '../targets.ts';
import { waitFor } from '../wait.ts';

/** How long to wait for unsynced data at every replica. Under a light load the next write may take a moment. */
const unsyncedWaitMs = 2000;

const options = {
  ...targetOptions,
  targets: { ...targetOptions.targets, default: 'one' },
  holdMs: {
    default: 800,
    description: 'how long syncs are held before the kill, milliseconds; only with `nodeFaults`',
  },
  downMs: { default: 1500, description: 'how long the replicas stay down, milliseconds' },
} as const;

export const loseUnsyncedWrites: Nemesis = {
  name: 'lose-unsynced-writes',
  description: 'Kills replicas so that all data they had not synced to disk is lost, and restarts them.',
  provenBy: 'the bytes that were lost, the exit of each process, and the new process that replaces it',
  options,
  needsNodeFaults: true,
  breaks: 'disk',
  colour: '#e11d48',
  typicalDurationMs: (_target, given) =>
    millisecondsOf(given, 'holdMs', options.holdMs) + millisecondsOf(given, 'downMs', options.downMs) + 1500,
  inject: (fault, context, signal) =>
    (context.target.nodeFaults === undefined ? losePower : loseHeldWrites)(fault, context, signal),
};

/**
 * Works for any program. Whether it had unsynced data is unknown, so the harness looks for data of its own on each
 * disk.
 */
async function losePower(fault: PlannedFault, context: NemesisContext, signal: AbortSignal): Promise<FaultRecord> {
  const { downMs, ...choice } = readOptions(fault, options);
  const disks = requireMachine(fault, 'disks', context);
  const recorder = startRecording(fault, context);
  const nodes = await chooseNodes(fault, choice, context, signal);
  const takeDown = async (node: string): Promise<void> => {
    const { keptSynced, lostUnsynced } = await disks.losePower(node);
    recorder.prove(`the disk of ${node} lost a file that was not synced`, lostUnsynced);
    recorder.prove(`the disk of ${node} kept a file that was synced`, keptSynced);
  };
  await takeNodesDown({ verb: takeDown, pastTense: 'killed by a power failure' }, nodes, downMs, {
    recorder,
    context,
    signal,
  });
  return recorder.close(facts.loseUnsyncedWrites, { nodes: [...nodes], downMs, droppedBytes: {} });
}

async function loseHeldWrites(fault: PlannedFault, context: NemesisContext, signal: AbortSignal): Promise<FaultRecord> {
  const { holdMs, downMs, ...choice } = readOptions(fault, options);
  const recorder = startRecording(fault, context);
  const nodes = await chooseNodes(fault, choice, context, signal);
  requireDisks(fault, nodes, context);
  recorder.hit(...nodes);
  const dropped = new Map<string, number>();
  // Normally the kill ends this fault, because a restarted node has no faults. `healing` is for a node that could not
  // be killed.
  const switched = { fault, nodes, change: { disk: { holdSyncs: true } }, healing: { disk: { holdSyncs: false } } };
  await whileBroken(switched, context, signal, async () => {
    await context.sleep(holdMs, signal).catch(() => undefined);
    await waitFor(context, () => allHaveUnsyncedData(fault, nodes, context, signal), unsyncedWaitMs, signal);
    // Syncs stay held until the kill, so at least these bytes will be lost.
    const states = await statesOf(fault, nodes, ({ faults }) => faults.disk.holdSyncs, recorder, context);
    for (const [node, { disk }] of states) dropped.set(node, disk.unsyncedBytes);
    await takeNodesDown({ verb: 'kill', pastTense: 'killed' }, nodes, downMs, { recorder, context, signal });
  });
  for (const node of nodes) {
    const bytes = dropped.get(node) ?? 0;
    recorder.prove(`${node} lost bytes that it had not synced`, bytes > 0, `${bytes} bytes`);
  }
  return recorder.close(facts.loseUnsyncedWrites, { nodes, downMs, droppedBytes: Object.fromEntries(dropped) });
}

async function allHaveUnsyncedData(
  fault: PlannedFault,
  nodes: readonly string[],
  context: NemesisContext,
  signal: AbortSignal,
): Promise<true | undefined> {
  const faults = requireSwitch(fault, context);
  const states = await Promise.all(nodes.map((node) => faults.state(node, signal)));
  return states.every(({ disk }) => disk.unsyncedBytes > 0) ? true : undefined;
}
