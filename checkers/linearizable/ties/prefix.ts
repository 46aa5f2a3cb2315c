/** Cuts a history in which a client's operations may share their time. */
import { NEMESIS, type Operation, type Process } from '../../../harness/history/index.ts';
import { clientOf } from '../calls.ts';

/**
 * A cut can leave an operation open although the next one of its process has begun, if both have the same time. Each open one then gets a
 * process of its own, and stays with its client.
 */
export function withOpenOnesApart(prefix: readonly Operation[]): readonly Operation[] {
  let free = prefix.reduce((largest, { process }) => Math.max(largest, Number(process) || 0), 0) + 1;
  const changed = [...prefix];
  const open = new Map<Process, number>();
  for (const [position, { process, type }] of prefix.entries()) {
    if (process === NEMESIS) continue;
    const earlier = open.get(process);
    if (type !== 'invoke') open.delete(process);
    else open.set(process, position);
    if (type !== 'invoke' || earlier === undefined) continue;
    const invocation = prefix[earlier] as Operation;
    changed[earlier] = { ...invocation, process: free++, client: Number(clientOf(invocation)) };
  }
  return changed;
}
