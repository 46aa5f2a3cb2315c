/** Waits until nodes are ready. */
import path from 'node:path';
import { withDeadline } from '../../../core/util/deadline.ts';
import { InfrastructureError } from '../../../core/util/infrastructure-error.ts';
import { messageOf } from '../../../core/util/message-of.ts';
import type { TargetNode } from '../../targets/index.ts';
import { lastLogLines } from './node-ends.ts';
import type { DeployOptions } from './options.ts';
import { noteWaiting } from './waiting-notes.ts';

const readyPollMs = 50;

export async function awaitHealth(
  options: DeployOptions,
  nodes: readonly TargetNode[],
  addresses: ReadonlyMap<string, string>,
  signal: AbortSignal,
  timeoutMs: number,
): Promise<void> {
  const { target, driver, endedByItself, runDirectory, sleep } = options;
  const waiting = new Map(nodes.map((node) => [node.name, 'no response yet']));
  const dead = new Map<string, string>();
  /** Checks the process too: after a node has exited, another program may respond on its port. */
  const isRunning = async ({ name }: TargetNode): Promise<boolean> => {
    if ((await driver.status(name)).state !== 'exited') return true;
    const exit = endedByItself(name);
    if (exit !== undefined) dead.set(name, exit);
    waiting.set(name, 'it is down');
    return false;
  };
  const ask = (deadline: AbortSignal): Promise<unknown> =>
    Promise.all(
      nodes.map(async (node) => {
        while (!deadline.aborted && dead.size === 0) {
          try {
            const isReady = await target.ready(node, addresses.get(node.name) ?? '', deadline);
            waiting.set(node.name, 'it responds that it is not ready');
            if ((await isRunning(node)) && isReady) {
              waiting.delete(node.name);
              return;
            }
          } catch (error) {
            waiting.set(node.name, messageOf(error));
            await isRunning(node);
          }
          await sleep(readyPollMs, deadline).catch(() => undefined);
        }
      }),
    );
  const waited = new AbortController();
  void noteWaiting(waiting, options, waited.signal);
  await withDeadline(signal, timeoutMs, ask).finally(() => waited.abort());
  signal.throwIfAborted();
  const unready = [...waiting];
  // Nodes that were ready early may have ended by themselves since then. One that the next fault has stopped is not at
  // fault.
  if (dead.size === 0) await Promise.all(nodes.map(isRunning));
  const logs = `their output is in ${path.join(runDirectory, 'logs')}`;
  if (dead.size > 0) {
    const ends = [...dead].map(([node, exit]) => `${node} exited with ${exit}`).join('; ');
    const lastLines = [...dead.keys()].flatMap((node) =>
      lastLogLines(runDirectory, node).map(({ line }) => `\n  ${node.padEnd(9)} ${line}`),
    );
    const advice = lastLines.length === 0 ? logs : `${logs}; the last lines:${lastLines.join('')}`;
    throw new InfrastructureError('deploy', `the target is not healthy: ${ends}`, advice);
  }
  if (unready.length > 0) {
    const reasons = unready.map(([node, reason]) => `${node} (${reason})`).join(', ');
    throw new InfrastructureError('deploy', `the target was not healthy after ${timeoutMs / 1000} s: ${reasons}`, logs);
  }
}
