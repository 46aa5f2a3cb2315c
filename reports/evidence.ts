/**
 * Looks up the records behind an `Evidence`, which names only their positions in the history and the traffic. Reports
 * show the first few and count the others, which stay in the run's files.
 */

import type { RunEvidence, TrafficRecord } from '../core/evidence/index.ts';
import type { CheckResult, Evidence, Operation, RunVerdict, Verdict } from '../core/history/index.ts';

export interface Resolved<T> {
  readonly records: readonly T[];
  /** How many references have no record here: they were over the limit, or the run's files don't contain them. */
  readonly omitted: number;
}

export function resolveOperations(evidence: Evidence, run: RunEvidence, limit: number): Resolved<Operation> {
  return resolve(evidence.operations ?? [], run.history, (operation) => operation.index, limit);
}

export function resolveTraffic(evidence: Evidence, run: RunEvidence, limit: number): Resolved<TrafficRecord> {
  return resolve(evidence.traffic ?? [], run.traffic, (record) => record.id, limit);
}

/**
 * In a complete file, `all[n]` is the record with position n. In a partial file it isn't, so the whole file is
 * searched.
 */
function resolve<T>(
  positions: readonly number[],
  all: readonly T[],
  positionOf: (record: T) => number,
  limit: number,
): Resolved<T> {
  const records: T[] = [];
  for (const position of positions.slice(0, limit)) {
    const direct = all[position];
    const record =
      direct !== undefined && positionOf(direct) === position
        ? direct
        : all.find((one) => positionOf(one) === position);
    if (record !== undefined) records.push(record);
  }
  return { records, omitted: positions.length - records.length };
}

const verdictOrder: Readonly<Record<Verdict, number>> = { invalid: 0, unknown: 1, valid: 2 };
const kindOrder: Readonly<Record<Evidence['kind'], number>> = { violation: 0, proof: 1, context: 2 };

/** Sorted by verdict, the worst first. Checkers with the same verdict stay in the order in which they ran. */
export function checkersByVerdict(verdict: RunVerdict): readonly (readonly [name: string, result: CheckResult])[] {
  return Object.entries(verdict.checkers).sort(([, a], [, b]) => verdictOrder[a.verdict] - verdictOrder[b.verdict]);
}

/** Violations, then proofs, then context. */
export function evidenceByKind(result: CheckResult): readonly Evidence[] {
  return [...result.evidence].sort((a, b) => kindOrder[a.kind] - kindOrder[b.kind]);
}
