/** Remarks on the load: figures that differ from the configuration, and operations that never succeeded. */
import { type ClientStats, noStats } from '../../workloads/index.ts';
import type { Run } from '../run.ts';
import { doubtOfBypass } from './bypass.ts';
import { doubtsOfReads } from './doubtful-reads.ts';
import { longestStandstillNs } from './standstill.ts';

/** A smaller share of operations that were not started makes no visible difference to any figure. */
const notableShareMissed = 0.01;
/** Faults last a few seconds. A standstill of this length hides a large part of one. */
const notableStandstillMs = 2000;

export function remarkOnLoad(run: Run): void {
  const { stalls, remarks, config } = run;
  const stats = run.seen.stats ?? noStats;
  const { missed, invoked, maxWaiting } = stats;
  const stalledMs = stalls.totalNs() / 1e6;
  if (stalledMs > 0) {
    const text = `the harness itself was stalled for ${(stalledMs / 1000).toFixed(1)} s; latencies and timeouts in that time are not the fault of the target`;
    remarks.add({ text, preventsValid: false });
  }
  if (run.seen.extendedMs !== undefined) {
    const text = `the load lasted ${(run.seen.extendedMs / 1000).toFixed(1)} s longer than planned, because a fault had not ended`;
    remarks.add({ text, preventsValid: false });
  }
  // Without a queue, the harness itself was late by a moment when the load ended. Clients were not busy then.
  if (maxWaiting > 0 && missed > notableShareMissed * (missed + invoked)) {
    const clients = config.concurrency === undefined ? 'all clients' : `all ${config.concurrency} clients`;
    remarks.add({
      text: `${missed} of ${missed + invoked} operations were not started, because ${clients} were busy`,
      preventsValid: false,
    });
  }
  for (const text of run.workload.notJudged?.(run.target) ?? [])
    remarks.add({ text: `not judged: ${text}`, preventsValid: false });
  remarkOnStandstill(run);
  doubtIfNoneSucceeded(run, stats);
  const reads = { history: run.recorder.operations, faults: run.seen.faults, workload: run.workload };
  if (!run.signal.aborted) for (const text of doubtsOfReads(reads)) run.doubt(text);
  doubtIfReadsFindNothing(run);
}

/** Needs the links to be closed, because only then are their bytes counted. */
export function remarkOnLinks({ recorder, seen, workload, clientBytes, unreadLinks, remarks, doubt }: Run): void {
  for (const text of unreadLinks.remarks()) remarks.add({ text, preventsValid: false });
  const text = doubtOfBypass({ history: recorder.operations, faults: seen.faults, workload }, clientBytes());
  if (text !== undefined) doubt(text);
}

function remarkOnStandstill({ config, workload, recorder, remarks }: Run): void {
  const clients = config.concurrency ?? workload.defaults.concurrency;
  const stillMs = longestStandstillNs(recorder.operations, clients) / 1e6;
  if (stillMs < notableStandstillMs) return;
  remarks.add({
    text:
      `no operation began for ${(stillMs / 1000).toFixed(1)} s, because every client was waiting for a response; ` +
      'a shorter --op-deadline or a higher --concurrency keeps the load going',
    preventsValid: false,
  });
}

/**
 * When no read or no write succeeded, any order of the other operations explains the history. That must not count as
 * proof.
 */
function doubtIfNoneSucceeded({ workload, recorder, signal, doubt }: Run, { byFunction }: ClientStats): void {
  // The run already has a remark that it was stopped.
  if (signal.aborted) return;
  for (const [f, { invoked, ok }] of Object.entries(byFunction)) {
    if (ok > 0 || workload.functions[f]?.dispensable === true) continue;
    const error = recorder.operations.find((operation) => operation.f === f && operation.error !== undefined)?.error;
    const reason = error === undefined ? '' : `; the first error: ${error.code}, ${error.message}`;
    doubt(`none of ${invoked} ${f} operations succeeded${reason}`);
  }
}

/**
 * A store that loses every write looks like a target definition that reads from the wrong place. The verdict of the
 * checkers stays, but this remark tells the user to check the definition first.
 */
function doubtIfReadsFindNothing({ recorder, doubt }: Run): void {
  const succeeded = recorder.operations.filter(({ type }) => type === 'ok');
  const reads = succeeded.filter(({ f }) => f === 'read');
  const writes = succeeded.filter(({ f }) => f === 'write').length;
  if (writes === 0 || reads.length === 0 || reads.some(({ value }) => value !== null)) return;
  doubt(
    `no read found a value, although ${writes} writes succeeded: do \`read\` and \`write\` of the target use the same place?`,
  );
}
