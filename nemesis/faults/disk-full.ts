/** Fills the disks of replicas: appends fail with ENOSPC, after some of their bytes were written. */

import * as facts from '../../core/evidence/facts.ts';
import type { FaultRecord } from '../../core/evidence/index.ts';
import { startRecording } from '../fault-recorder.ts';
import type { Nemesis, NemesisContext, PlannedFault } from '../nemesis.ts';
import { requireDisks, requireMachine, statesOf, whileBroken } from '../node-faults.ts';
import { millisecondsOf, readOptions } from '../options.ts';
import { chooseNodes, targetOptions } from '../targets.ts';
import { watchWrites } from '../writes.ts';

const options = {
  ...targetOptions,
  targets: { ...targetOptions.targets, default: 'one' },
  durationMs: { default: 4000, description: 'how long the disks stay full, milliseconds' },
} as const;

export const diskFull: Nemesis = {
  name: 'disk-full',
  description: 'Fills the disks of replicas for a while, so that they cannot store anything.',
  provenBy: 'appends that failed on the disk',
  options,
  needsNodeFaults: true,
  breaks: 'disk',
  colour: '#b45309',
  typicalDurationMs: (_target, given) => millisecondsOf(given, 'durationMs', options.durationMs) + 1500,
  inject: (fault, context, signal) =>
    (context.target.nodeFaults === undefined ? fillDisks : refuseAppends)(fault, context, signal),
};

/** Works for any program. Not every program needs more room all the time, so its log must show that it noticed. */
async function fillDisks(fault: PlannedFault, context: NemesisContext, signal: AbortSignal): Promise<FaultRecord> {
  const { durationMs, ...choice } = readOptions(fault, options);
  const disks = requireMachine(fault, 'disks', context);
  const recorder = startRecording(fault, context);
  const nodes = await chooseNodes(fault, choice, context, signal);
  const filled: { readonly node: string; readonly disk: Awaited<ReturnType<typeof disks.fill>> }[] = [];
  let refusedWrites = 0;
  try {
    for (const node of nodes) {
      recorder.hit(node);
      const disk = await disks.fill(node);
      filled.push({ node, disk });
      recorder.prove(`the disk of ${node} had no room for a write of the harness`, !disk.hasRoom());
    }
    context.note(`${nodes.join(', ')}: disk full`);
    await context.sleep(durationMs, signal).catch(() => undefined);
    for (const { node, disk } of filled) {
      const complaints = disk.complaints();
      refusedWrites += complaints;
      recorder.prove(`${node} reported in its log that its disk was full`, complaints > 0, `${complaints} times`);
    }
  } finally {
    for (const { disk } of filled) disk.giveBack();
    // Some programs end when their disk is full. Their operators start them again once there is room.
    for (const { node } of filled)
      if ((await context.driver.status(node)).state === 'exited') await context.driver.restart(node);
  }
  for (const { node, disk } of filled) recorder.prove(`the disk of ${node} had room again afterwards`, disk.hasRoom());
  return recorder.close(facts.diskFull, { nodes: [...nodes], durationMs, refusedWrites });
}

async function refuseAppends(fault: PlannedFault, context: NemesisContext, signal: AbortSignal): Promise<FaultRecord> {
  const { durationMs, ...choice } = readOptions(fault, options);
  const recorder = startRecording(fault, context);
  const nodes = await chooseNodes(fault, choice, context, signal);
  requireDisks(fault, nodes, context);
  recorder.hit(...nodes);
  const switched = { fault, nodes, change: { disk: { full: true } }, healing: { disk: { full: false } } };
  let refused = 0;
  const refusedAppends = new Map<string, number>();
  await whileBroken(switched, context, signal, async (before) => {
    const writes = watchWrites(context, nodes);
    try {
      context.note(`${nodes.join(', ')}: disk full`);
      await context.sleep(durationMs, signal).catch(() => undefined);
      const states = await statesOf(fault, nodes, ({ faults }) => faults.disk.full, recorder, context);
      for (const [node, { disk }] of states)
        refusedAppends.set(node, disk.refusedAppends - (before.get(node)?.disk.refusedAppends ?? 0));
    } finally {
      writes.stop();
    }
    refused = writes.ended.filter(({ status }) => (status ?? 0) >= 500).length;
  });
  for (const node of nodes) {
    const count = refusedAppends.get(node) ?? 0;
    recorder.prove(`appends to the disk of ${node} failed`, count > 0, `${count} appends`);
  }
  return recorder.close(facts.diskFull, { nodes, durationMs, refusedWrites: refused });
}
