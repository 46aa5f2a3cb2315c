/**
 * Lets nodes leave the system for good, and join it again as new ones, as operators do when they replace a machine. The
 * system must hand over what these nodes held, and must not count their old votes.
 */
import * as facts from '../../core/evidence/facts.ts';
import type { FaultRecord } from '../../core/evidence/index.ts';
import { startRecording } from '../fault-recorder.ts';
import type { Nemesis, NemesisContext, PlannedFault } from '../nemesis.ts';
import { millisecondsOf, readOptions } from '../options.ts';
import { chooseNodes, targetOptions } from '../targets.ts';

const options = {
  ...targetOptions,
  targets: { ...targetOptions.targets, default: 'one' },
  awayMs: { default: 2000, description: 'how long the nodes are away, milliseconds' },
} as const;

/** Time for a node to leave and to join. */
const changeMs = 3000;
/** A run that ends early still waits so long until the nodes are back. */
const joinMsMax = 40_000;

export const membership: Nemesis = {
  name: 'membership',
  description: 'Removes nodes from the system, and adds them again with empty disks.',
  provenBy: 'what the other nodes say of the members, the exit of each process, and the new process that replaces it',
  options,
  requires: () => ['membership'],
  needsOwnNodes: 'starts nodes anew',
  renewsDisks: true,
  colour: '#0284c7',
  typicalDurationMs: (_target, given) => millisecondsOf(given, 'awayMs', options.awayMs) + changeMs,
  inject,
};

async function inject(fault: PlannedFault, context: NemesisContext, signal: AbortSignal): Promise<FaultRecord> {
  const { awayMs, ...choice } = readOptions(fault, options);
  const { driver, target } = context;
  const { membership: change } = target;
  if (change === undefined) throw new Error(`${fault.nemesis}: the harness can't add nodes to this target`);
  const recorder = startRecording(fault, context);
  const nodes = await chooseNodes(fault, choice, context, signal);
  if (nodes.length >= target.nodes.length)
    throw new Error(`${fault.nemesis}: ${nodes.join(', ')} are all nodes; at least one must stay`);
  const pids = new Map<string, number | undefined>();
  try {
    for (const node of nodes) {
      if (signal.aborted) break;
      const before = await driver.status(node);
      // The fault that took it down will start it again with its old disk, which a node that has left must not have.
      if (before.state !== 'running') {
        recorder.prove(`${node} left the others`, false, `it was already ${before.state}`);
        continue;
      }
      pids.set(node, before.pid);
      await change.leave(node, signal);
      recorder.hit(node);
      const [{ state }, members] = await Promise.all([driver.status(node), change.members(signal)]);
      recorder.prove(`${node} left the others`, !members.includes(node), `members: ${members.join(', ')}`);
      recorder.prove(`${node} was stopped`, state === 'exited', `state: ${state}`);
    }
    context.note(`${[...pids.keys()].join(', ')} left`);
    await context.sleep(awayMs, signal).catch(() => undefined);
  } finally {
    await joinAll([...pids.keys()], change);
  }
  const members = await change.members(AbortSignal.timeout(joinMsMax));
  for (const [node, pid] of pids) {
    const after = await driver.status(node);
    recorder.prove(
      `${node} joined again as a new process with an empty disk`,
      after.state === 'running' && after.pid !== pid && members.includes(node),
      `state: ${after.state}, pid ${pid ?? 'none'} before and ${after.pid ?? 'none'} now, members: ${members.join(', ')}`,
    );
  }
  return recorder.close(facts.membership, { nodes: [...pids.keys()], awayMs });
}

/**
 * One after the other, since systems allow one change at a time. Tries all of them, even if one fails, and then throws
 * that error.
 */
async function joinAll(
  nodes: readonly string[],
  change: NonNullable<NemesisContext['target']['membership']>,
): Promise<void> {
  const errors: unknown[] = [];
  for (const node of nodes)
    await change.join(node, AbortSignal.timeout(joinMsMax)).catch((error: unknown) => errors.push(error));
  if (errors.length > 0) throw errors[0];
}
