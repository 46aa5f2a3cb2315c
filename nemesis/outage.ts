/** Takes nodes down and restarts them with the same disk. They are restarted even if something fails in between. */
import type { FaultKind, FaultRecord } from '../core/evidence/index.ts';
import { type FaultRecorder, startRecording } from './fault-recorder.ts';
import type { NemesisContext, PlannedFault } from './nemesis.ts';
import { readOptions } from './options.ts';
import { chooseNodes, targetOptions } from './targets.ts';

export const outageOptions = {
  ...targetOptions,
  downMs: { default: 1500, description: 'how long the nodes stay down, milliseconds' },
} as const;

interface NodeBeforeOutage {
  readonly node: string;
  readonly pid: number | undefined;
  /** Present if the node was already down; says in which state it was. */
  readonly alreadyDown?: string;
}

interface Takedown {
  /** A verb of the driver, or another way to take down one node. */
  readonly verb: 'kill' | 'stop' | ((node: string) => Promise<void>);
  readonly pastTense: string;
}

interface Outage extends Takedown {
  readonly verb: 'kill' | 'stop';
  readonly kind: FaultKind<string, { nodes: string[]; downMs: number }>;
}

export async function takeDown(
  how: Outage,
  fault: PlannedFault,
  context: NemesisContext,
  signal: AbortSignal,
): Promise<FaultRecord> {
  const options = readOptions(fault, outageOptions);
  const recorder = startRecording(fault, context);
  const nodes = await chooseNodes(fault, options, context, signal, (node) => context.driver.spares?.(node, how.verb));
  const beganAt = context.now();
  await takeNodesDown(how, nodes, options.downMs, { recorder, context, signal });
  const downMs =
    context.driver.restartsNodes === undefined ? options.downMs : Math.round((context.now() - beganAt) / 1e6);
  return recorder.close(how.kind, { nodes: [...nodes], downMs });
}

export interface OutageContext {
  readonly recorder: FaultRecorder;
  readonly context: NemesisContext;
  readonly signal: AbortSignal;
}

/** Takes nodes down for `downMs`, restarts them, and proves both. */
export async function takeNodesDown(
  how: Takedown,
  nodes: readonly string[],
  downMs: number,
  { recorder, context, signal }: OutageContext,
): Promise<void> {
  const { driver } = context;
  const affected: NodeBeforeOutage[] = [];
  /** Without nodes that were already down: the fault that took them down restarts them when it ends. */
  const takenDown = (): readonly NodeBeforeOutage[] => affected.filter(({ alreadyDown }) => alreadyDown === undefined);
  try {
    await Promise.all(
      nodes.map(async (node) => {
        const before = await driver.status(node);
        const wasUp = before.state === 'running' || before.state === 'paused';
        // Noted before the node is taken down: if that fails halfway, the node is restarted all the same.
        const nodeBefore: NodeBeforeOutage = {
          node,
          pid: before.pid,
          ...(wasUp ? {} : { alreadyDown: `it was already ${before.state}` }),
        };
        affected.push(nodeBefore);
        if (wasUp) await (typeof how.verb === 'string' ? driver[how.verb](node) : how.verb(node));
      }),
    );
    for (const { node, alreadyDown } of affected) {
      const { state, exit } = await driver.status(node);
      recorder.hit(node);
      recorder.prove(
        `${node} was ${how.pastTense}`,
        state === 'exited' && alreadyDown === undefined,
        alreadyDown ?? `state: ${state}${exit === undefined ? '' : `, exit: ${exit}`}`,
      );
    }
    const length = driver.restartsNodes === undefined ? '' : `; ${driver.name} decides for how long`;
    context.note(`${nodes.join(', ')} ${how.pastTense}${length}`);
    if (driver.restartsNodes === undefined) {
      await context.sleep(downMs, signal).catch(() => undefined);
      for (const { node } of takenDown()) {
        const { state } = await driver.status(node);
        recorder.prove(`${node} stayed down until it was restarted`, state === 'exited', `state: ${state}`);
      }
    }
  } finally {
    await restartAll(
      takenDown().map(({ node }) => node),
      context,
    );
  }
  for (const { node, pid } of takenDown()) {
    const after = await driver.status(node);
    recorder.prove(
      `${node} was restarted as a new process`,
      after.state === 'running' && after.pid !== pid,
      `state: ${after.state}, pid ${pid ?? 'none'} before and ${after.pid ?? 'none'} now`,
    );
  }
}

/** Restarts all nodes, even if one of them fails to start. Then throws that error. */
async function restartAll(nodes: readonly string[], { driver }: NemesisContext): Promise<void> {
  const results = await Promise.allSettled(nodes.map((node) => driver.restart(node)));
  const failed = results.find((result) => result.status === 'rejected');
  if (failed !== undefined) throw failed.reason;
}
