/**
 * The last operations of a workload, such as a read of everything, once the target is quiet. Clients perform them, so
 * they are part of the history. Afterwards the target can take back what its `setup` did.
 */

import { defined } from '../../../core/util/defined.ts';
import { messageOf } from '../../../core/util/message-of.ts';
import {
  concat,
  type Generator,
  noStats,
  runClients,
  sumOfStats,
  timeLimit,
  untilDone,
} from '../../workloads/index.ts';
import { openClient, runOnce } from '../clients/client.ts';
import { readsToRepeat } from '../clients/doubtful-reads.ts';
import type { Deployment } from '../deploy/index.ts';
import type { Run } from '../run.ts';

const timeMs = 30_000;
const opDeadlineMs = 10_000;

export async function performLastOperations(run: Run, deployment: Deployment): Promise<void> {
  const { target, recorder, clock, signal, remarks } = run;
  const operations = lastOperationsOf(run);
  if (operations === undefined && target.teardown === undefined) return;
  const client = await openClient(run, deployment, 'last operations');
  try {
    if (operations !== undefined && !signal.aborted) {
      run.enter('final-reads');
      const stats = await runClients({
        generator: timeLimit(timeMs, operations),
        // The caller closes it.
        client: {
          pureFunctions: client.pureFunctions,
          invoke: client.invoke.bind(client),
          close: () => Promise.resolve(),
        },
        recorder,
        concurrency: 1,
        firstProcess: nextProcess(run),
        opDeadlineMs,
        now: clock.now,
        signal,
      });
      run.seen.stats = sumOfStats(run.seen.stats ?? noStats, stats);
      doubtIfUnread(run);
    }
    if (target.teardown !== undefined) await runOnce('teardown', client, run, deployment);
  } catch (error) {
    remarks.add({ text: `the last operations failed: ${messageOf(error)}`, preventsValid: true });
  } finally {
    await client.close();
  }
}

/** Each last operation is repeated until it succeeds. Without it, checkers can't see what was lost at the end. */
function doubtIfUnread({ recorder, signal, doubt }: Run): void {
  const last = recorder.operations.at(-1);
  if (signal.aborted || last?.error === undefined) return;
  doubt(`the final ${last.f} never succeeded; the last error: ${last.error.code}, ${last.error.message}`);
}

/**
 * A process whose last operation has an unknown outcome may still change the target. So none of the numbers is used
 * again.
 */
function nextProcess({ recorder }: Run): number {
  return (
    recorder.operations.reduce(
      (largest, { process }) => (typeof process === 'number' ? Math.max(largest, process) : largest),
      -1,
    ) + 1
  );
}

/** Those of the workload, and then the reads that must show that an error of a client was no loss of data. */
function lastOperationsOf({ workload, recorder, seen }: Run): Generator | undefined {
  const history = recorder.operations;
  const own = workload.lastOperations?.(seen.keySuffix, history);
  const repeated = readsToRepeat({ history, faults: seen.faults, workload }).map(({ f, key, value }) =>
    untilDone({ f }, () => ({ f, value, ...defined({ key }) })),
  );
  return repeated.length === 0 ? own : concat(...(own === undefined ? [] : [own]), ...repeated);
}
