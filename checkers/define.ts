/** A checker as people write it: it returns what it looked at and what was wrong, and the verdict follows from both. */
import type { RunEvidence } from '../core/evidence/index.ts';
import type { CheckResult } from '../core/history/index.ts';
import type { Checker, CheckLimits } from './checker.ts';
import {
  collectFindings,
  invalidResult,
  operationIndexes,
  pairCalls,
  type RecordedCall,
  resultMaker,
} from './evidence/index.ts';

/** Everything that a run has recorded, as a checker of your own gets it. */
export interface CheckedEvidence extends RunEvidence {
  /** The operations of clients: each invocation with its completion. `undefined`: it never completed. */
  readonly calls: readonly RecordedCall[];
}

/** One case in which a promise was broken, with the operations that show it. */
export interface Violation {
  /**
   * Which rule was broken, for a checker with several. Reports group violations by it. Absent: the name of the checker.
   */
  readonly rule?: string;
  /** One sentence that says what was wrong. */
  readonly summary: string;
  /** The calls that show it. */
  readonly calls?: readonly RecordedCall[];
  /** Anything else that helps to understand it. */
  readonly data?: Readonly<Record<string, unknown>>;
}

/** What a checker of your own returns. The harness derives the verdict from it. */
export interface Judged {
  /** How many things could have been wrong. If it is 0, the verdict is `unknown`. */
  readonly examined: number;
  readonly violations: readonly Violation[];
  /** What keeps a run without violations from being valid, one sentence. */
  readonly doubt?: string | undefined;
}

/** The argument of `defineChecker`. */
export interface CheckerDefinition {
  readonly name: string;
  /** The question it answers, one sentence. */
  readonly question: string;
  /** The workloads that it can judge. In runs of others it never makes the verdict `unknown`. Absent: all. */
  readonly workloads?: readonly string[];
  check(evidence: CheckedEvidence, limits: CheckLimits): Judged | Promise<Judged>;
}

export function checkerFrom({ name, question, workloads, check }: CheckerDefinition): Checker {
  return {
    name,
    question,
    clauses: [name],
    applies: ({ workload }) => workloads === undefined || workload === undefined || workloads.includes(workload),
    check: async (evidence, limits) => resultOf(name, question, await check(withCalls(evidence), limits)),
  };
}

function resultOf(name: string, question: string, judged: Judged): CheckResult {
  const { examined, violations, doubt } = checked(name, judged);
  const findings = collectFindings<string>();
  for (const { rule, summary, calls = [], data } of violations)
    findings.violation(rule ?? name, {
      summary,
      operations: operationIndexes(...calls),
      ...(data === undefined ? {} : { data }),
    });
  if (findings.total > 0) return invalidResult(question, findings, { examined });
  const result = resultMaker(question, { examined });
  if (examined === 0) return result('unknown', 'There was nothing to examine.');
  return doubt === undefined
    ? result('valid', `Nothing was wrong among the ${examined} that were examined.`)
    : result('unknown', doubt);
}

/** A checker in JavaScript can return anything. A wrong result must not pass as "no violations". */
function checked(name: string, judged: unknown): Judged {
  const { examined, violations } = (judged ?? {}) as Partial<Judged>;
  if (typeof examined === 'number' && examined >= 0 && Array.isArray(violations)) return judged as Judged;
  throw new TypeError(
    `the checker ${name} returned ${JSON.stringify(judged) ?? 'nothing'}; expected { examined: 12, violations: [{ summary: '…' }] }`,
  );
}

function withCalls(evidence: RunEvidence): CheckedEvidence {
  return { ...evidence, calls: pairCalls(evidence.history) };
}
