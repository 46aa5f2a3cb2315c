import type { CheckResult, Evidence, RuleViolations } from '../../core/history/index.ts';
import { defined } from '../../core/util/defined.ts';
import { operationIndexes, type RecordedCall } from './calls.ts';

/** A person reads a handful of examples of one thing; the counts say how many there were. */
const shownPerClause = 20;
const placedPerClause = 1_000;

/** Violations that a checker found: all are counted, by clause, and the first few of each clause kept as evidence. */
export interface Found {
  readonly total: number;
  readonly countByClause: ReadonlyMap<string, number>;
  readonly evidence: readonly Evidence[];
  readonly violations: readonly RuleViolations[];
}

/** Takes violations of the clauses that a checker names, and of no others. */
export interface Findings<Clause extends string> extends Found {
  /**
   * `origin`: the operation whose effect was lost or doubled. A read shows that much later, often after all faults. So
   * reports place the violation at its origin, where the fault is that caused it.
   */
  readonly violation: (clause: Clause, found: Omit<Evidence, 'kind'>, origin?: RecordedCall) => void;
}

export function collectFindings<Clause extends string = never>(): Findings<Clause> {
  const evidence: Evidence[] = [];
  const countByClause = new Map<string, number>();
  const places = new Map<string, { readonly operations: number[]; readonly traffic: number[] }>();
  let total = 0;
  return {
    violation(clause, found, origin) {
      const began =
        origin === undefined
          ? undefined
          : (origin.completion?.type === 'ok' ? origin.completion : origin.invocation).index;
      const count = (countByClause.get(clause) ?? 0) + 1;
      countByClause.set(clause, count);
      total += 1;
      const place = places.get(clause) ?? { operations: [], traffic: [] };
      places.set(clause, place);
      if (count <= placedPerClause) {
        const [operation, request] = [found.operations?.at(-1), found.traffic?.at(-1)];
        if (began !== undefined) place.operations.push(began);
        else if (request !== undefined) place.traffic.push(request);
        else if (operation !== undefined) place.operations.push(operation);
      }
      if (count > shownPerClause) return;
      const shown = origin === undefined ? found : { operations: operationIndexes(origin), ...found };
      evidence.push({
        ...shown,
        kind: 'violation',
        data: { clause, ...found.data, ...defined({ originIndex: began }) },
      });
    },
    get total() {
      return total;
    },
    countByClause,
    evidence,
    get violations() {
      return [...places].map(([clause, place]) => ({ clause, count: countByClause.get(clause) ?? 0, ...place }));
    },
  };
}

/** Returns a function that makes the results of a checker that found no violation. */
export function resultMaker(
  question: string,
  examined: CheckResult['examined'],
  evidence: readonly Evidence[] = [],
): (verdict: CheckResult['verdict'], summary: string) => CheckResult {
  return (verdict, summary) => ({ verdict, question, summary, examined, evidence });
}

/** The `invalid` result of a checker that found violations: the first in words, the rest as counts by clause. */
export function invalidResult(
  question: string,
  findings: Found,
  examined: CheckResult['examined'],
  otherEvidence: readonly Evidence[] = [],
): CheckResult {
  const first = findings.evidence[0]?.summary ?? 'a violation';
  const counts = [...findings.countByClause].map(([clause, count]) => `${clause}: ${count}`).join(', ');
  return {
    verdict: 'invalid',
    question,
    summary: findings.total === 1 ? first : `${first} (${findings.total} violations: ${counts})`,
    examined,
    evidence: [...findings.evidence, ...otherEvidence],
    violations: findings.violations,
  };
}
