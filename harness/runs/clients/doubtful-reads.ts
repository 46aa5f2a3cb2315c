/**
 * Finds reads that ended with something that is neither a result nor a known error. They tell checkers nothing, but may
 * mean that data is lost. A store that lost everything must not pass only because its target doesn't say what a 404
 * means.
 *
 * Client libraries report a lost connection in words of their own. So an error that a client threw is cleared if a
 * fault or the end of its connection explains it, and a later read of the same key shows that the data is still there.
 */
import type { FaultRecord } from '../../../core/evidence/index.ts';
import type { Operation, Process } from '../../../core/history/index.ts';
import { thrownWhile, type Workload } from '../../workloads/index.ts';

export interface ReadEvidence {
  readonly history: readonly Operation[];
  readonly faults: readonly FaultRecord[];
  readonly workload: Pick<Workload, 'functions' | 'needsBooks'>;
}

interface DoubtfulRead {
  readonly invocation: Operation;
  readonly completion: Operation;
  /** A later read of its key would clear it. */
  readonly isExplained: boolean;
}

/** One sentence for each kind of read that casts doubt. */
export function doubtsOfReads(evidence: ReadEvidence): readonly string[] {
  const doubtful = doubtfulReads(evidence).map(({ completion }) => completion);
  return Object.keys(evidence.workload.functions).flatMap((f) => {
    const reads = doubtful.filter((read) => read.f === f);
    const error = reads[0]?.error;
    if (error === undefined) return [];
    const all = evidence.history.filter((operation) => operation.f === f);
    // That none succeeded is a remark of its own.
    if (!all.some(({ type }) => type === 'ok')) return [];
    const share = `${reads.length} of ${all.filter(({ type }) => type === 'invoke').length} ${f} operations`;
    return thrownWhile(error) === undefined
      ? `${share} got a response that is not a result, and may report lost data; the first: ${error.code}, ${error.message}`
      : `${share} ended with an error that is not a result, and may report lost data; the first: ${error.message}; ` +
          `if that only means that the system can't answer, throw \`refused(message, 'unavailable')\` in \`${f}\``;
  });
}

/** One invocation for each key that only needs another read, since the load ended before it had one. */
export function readsToRepeat(evidence: ReadEvidence): readonly Operation[] {
  const explained = doubtfulReads(evidence).filter(({ isExplained }) => isExplained);
  return [...new Map(explained.map(({ invocation }) => [subjectOf(invocation), invocation])).values()];
}

function doubtfulReads({ history, faults, workload }: ReadEvidence): readonly DoubtfulRead[] {
  // If the workload needs the final state, checkers use that to decide whether a value that was not found should exist.
  const unrecognised = new Set(['unexpected-response', ...(workload.needsBooks === true ? [] : ['not-found'])]);
  const open = new Map<Process, Operation>();
  /** When the latest read that succeeded began. */
  const readAt = new Map<string, number>();
  const reads: DoubtfulRead[] = [];
  for (const operation of history) {
    if (workload.functions[operation.f]?.pure !== true) continue;
    if (operation.type === 'invoke') open.set(operation.process, operation);
    const invocation = open.get(operation.process) ?? operation;
    if (operation.type === 'ok') {
      const subject = subjectOf(operation);
      readAt.set(subject, Math.max(invocation.time, readAt.get(subject) ?? 0));
    } else if (unrecognised.has(operation.error?.code ?? '')) {
      reads.push({ invocation, completion: operation, isExplained: isExplained(invocation, operation, faults) });
    }
  }
  return reads.filter(
    ({ completion, isExplained }) => !isExplained || (readAt.get(subjectOf(completion)) ?? -1) < completion.time,
  );
}

function isExplained(invocation: Operation, completion: Operation, faults: readonly FaultRecord[]): boolean {
  const state = thrownWhile(completion.error);
  if (state === undefined) return false;
  const overlaps = ({ startedAt, healedAt = Number.POSITIVE_INFINITY }: FaultRecord): boolean =>
    startedAt <= completion.time && invocation.time <= healedAt;
  return state === 'disconnected' || faults.some(overlaps);
}

function subjectOf({ f, key = '' }: Operation): string {
  return `${f} ${key}`;
}
