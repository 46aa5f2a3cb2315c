/** Slows down the disks of replicas: every sync takes longer, as on a volume that shares its device with a backup. */

import * as facts from '../../core/evidence/facts.ts';
import type { FaultRecord } from '../../core/evidence/index.ts';
import { startRecording } from '../fault-recorder.ts';
import type { Nemesis, NemesisContext, PlannedFault } from '../nemesis.ts';
import { requireDisks, requireMachine, statesOf, whileBroken } from '../node-faults.ts';
import { millisecondsOf, readOptions } from '../options.ts';
import { chooseNodes, targetOptions } from '../targets.ts';
import { waitFor } from '../wait.ts';
import { watchWrites } from '../writes.ts';

const options = {
  ...targetOptions,
  targets: { ...targetOptions.targets, default: 'one' },
  syncMs: { default: 250, description: 'how much longer each sync takes, milliseconds' },
  durationMs: { default: 5000, description: 'how long the disks stay slow, milliseconds' },
} as const;

export const diskSlow: Nemesis = {
  name: 'disk-slow',
  description: 'Makes every sync of the disks of replicas take longer for a while.',
  provenBy: 'syncs that the disk delayed',
  options,
  needsNodeFaults: true,
  breaks: 'disk-speed',
  colour: '#92700c',
  typicalDurationMs: (_target, given) => millisecondsOf(given, 'durationMs', options.durationMs) + 1500,
  inject: (fault, context, signal) =>
    (context.target.nodeFaults === undefined ? limitWrites : delaySyncs)(fault, context, signal),
};

/** Writes that have waited for their turn are still carried out, and this machine may be busy. */
const recoverWithinMs = 5000;

/** Works for any program. A sync writes at least once, so it waits for its turn. */
async function limitWrites(fault: PlannedFault, context: NemesisContext, signal: AbortSignal): Promise<FaultRecord> {
  const { durationMs, syncMs, ...choice } = readOptions(fault, options);
  const writesPerSecond = Math.max(1, Math.floor(1000 / syncMs));
  const disks = requireMachine(fault, 'disks', context);
  const recorder = startRecording(fault, context);
  const nodes = await chooseNodes(fault, choice, context, signal);
  const slowed: { readonly node: string; readonly disk: Awaited<ReturnType<typeof disks.slowDown>> }[] = [];
  let writes = 0;
  try {
    for (const node of nodes) {
      recorder.hit(node);
      slowed.push({ node, disk: await disks.slowDown(node, writesPerSecond) });
    }
    context.note(`${nodes.join(', ')}: at most ${writesPerSecond} writes to the disk in a second`);
    const trials = slowed.map(async ({ node, disk }) => {
      // The first one may find the disk idle.
      const times = [await disk.syncMs(), await disk.syncMs()];
      writes += times.length;
      const slowestMs = Math.max(...times);
      recorder.prove(
        `a sync on the disk of ${node} took at least ${syncMs} ms`,
        slowestMs >= syncMs,
        `${Math.round(slowestMs)} ms`,
      );
    });
    await context.sleep(durationMs, signal).catch(() => undefined);
    await Promise.all(trials);
  } finally {
    await Promise.all(slowed.map(({ disk }) => disk.speedUp()));
  }
  for (const { node, disk } of slowed) {
    let ms = 0;
    const isFast = async (): Promise<true | undefined> => {
      ms = await disk.syncMs();
      return ms < syncMs ? true : undefined;
    };
    const fast = await waitFor(context, isFast, recoverWithinMs, new AbortController().signal);
    recorder.prove(
      `a sync on the disk of ${node} took less than ${syncMs} ms afterwards`,
      fast === true,
      `${Math.round(ms)} ms`,
    );
  }
  return recorder.close(facts.diskSlow, { nodes: [...nodes], durationMs, syncMs, writes });
}

async function delaySyncs(fault: PlannedFault, context: NemesisContext, signal: AbortSignal): Promise<FaultRecord> {
  const { durationMs, syncMs, ...choice } = readOptions(fault, options);
  const recorder = startRecording(fault, context);
  const nodes = await chooseNodes(fault, choice, context, signal);
  requireDisks(fault, nodes, context);
  recorder.hit(...nodes);
  const switched = { fault, nodes, change: { disk: { syncDelayMs: syncMs } }, healing: { disk: { syncDelayMs: 0 } } };
  let acknowledged = 0;
  let delayedSyncs = 0;
  await whileBroken(switched, context, signal, async (before) => {
    const writes = watchWrites(context, nodes);
    try {
      context.note(`${nodes.join(', ')}: every sync takes ${syncMs} ms longer`);
      await context.sleep(durationMs, signal).catch(() => undefined);
      const states = await statesOf(
        fault,
        nodes,
        ({ faults }) => faults.disk.syncDelayMs === syncMs,
        recorder,
        context,
      );
      for (const [node, { disk }] of states)
        delayedSyncs += disk.delayedSyncs - (before.get(node)?.disk.delayedSyncs ?? 0);
    } finally {
      writes.stop();
    }
    acknowledged = writes.ended.filter(({ status }) => status === 200).length;
  });
  recorder.prove('the disks delayed syncs', delayedSyncs > 0 && syncMs > 0, `${delayedSyncs} syncs`);
  return recorder.close(facts.diskSlow, { nodes, durationMs, syncMs, writes: acknowledged });
}
