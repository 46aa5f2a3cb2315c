/** Writes into the log which nodes have ended. Each function takes those since the last call of any. */
import { msOf } from '../../../../core/util/nanoseconds.ts';
import type { Crash } from '../../../learn/index.ts';
import { errorIn } from '../../../learn/index.ts';
import type { AttemptContext } from './types.ts';

/** Resolves with the nodes that have ended by themselves. */
export async function recordEnds({ instance, recorder }: AttemptContext, trial?: string): Promise<readonly Crash[]> {
  const { ends, crashes } = instance.takeEnds();
  for (const { node, at } of ends)
    if (!instance.system.state.stores.includes(instance.roleOf(node)))
      recorder.add({ is: 'timers ended', endedMs: msOf(at) });
  for (const crash of crashes) await recorder.crash(crash, trial);
  return crashes;
}

/** A node that dies between two trials is the ending of neither. */
export async function recordLateEnds(context: AttemptContext): Promise<void> {
  for (const { node, exit, how } of await recordEnds(context))
    if (how === 'died') context.recorder.doubt(`${node} ended by itself (${exit}) after a trial`);
}

/** Must come before the first fault of an instance. Tells of each node once, and adds it to `doubted`. */
export async function doubtCrashes({ instance, recorder }: AttemptContext, doubted: Set<string>): Promise<void> {
  for (const { node, exit, output } of instance.takeEnds().crashes) {
    if (doubted.has(node)) continue;
    const error = errorIn((await output) ?? []);
    recorder.doubt(`${node} ended by itself (${exit}), without a fault${error ? `; its log says: ${error}` : ''}`);
    doubted.add(node);
  }
}
