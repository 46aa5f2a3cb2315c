/**
 * Unique ids: no id is given out twice. This holds for the ids that `generate` returns, and for other ids that a domain
 * gives out.
 */

import type { RunEvidence } from '../core/evidence/index.ts';
import type { CheckResult, Operation } from '../core/history/index.ts';
import type { Checker } from './checker.ts';
import {
  collectFindings,
  type Findings,
  invalidResult,
  ofKey,
  operationIndexes,
  pairCalls,
  type RecordedCall,
} from './evidence/index.ts';
import { canonical } from './models/canonical.ts';

const question = 'Was every id given out once?';
const ownClause = 'id-given-twice';

/** Ids that a domain gives out in addition to those of `generate`. */
export interface GivenIds {
  /** What the ids belong to, in the plural. `examined` has their number under this name. */
  readonly name: string;
  readonly clause: string;
  /** Reports each id that was given twice, and returns how many ids there were. */
  check(history: readonly Operation[], findings: Findings<string>): number;
}

export function uniqueIds(others: readonly GivenIds[]): Checker {
  return {
    name: 'unique-ids',
    question,
    clauses: [ownClause, ...others.map(({ clause }) => clause)],
    applies: ({ history }) => history.some(generates),
    check: (evidence) => checkUniqueIds(evidence, others),
  };
}

function generates({ f }: Operation): boolean {
  return f === 'generate';
}

export function checkUniqueIds({ history }: Pick<RunEvidence, 'history'>, others: readonly GivenIds[]): CheckResult {
  const findings = collectFindings<string>();
  const generated = pairCalls(history).filter(
    ({ invocation, completion }) => generates(invocation) && completion?.type === 'ok',
  );
  checkGenerated(generated, findings);
  const given = Object.fromEntries(others.map(({ name, check }) => [name, check(history, findings)]));
  const examined = { generated: generated.length, ...given };
  if (findings.total > 0) return invalidResult(question, findings, examined);
  const none = generated.length === 0;
  const summary = none ? 'No id was generated.' : `All ${generated.length} ids are different.`;
  return { verdict: none ? 'unknown' : 'valid', question, summary, examined, evidence: [] };
}

function checkGenerated(calls: readonly RecordedCall[], findings: Findings<string>): void {
  const firsts = new Map<string, RecordedCall>();
  // An id is given out when its operation completes, which may be long after that of a later invocation.
  for (const call of calls.toSorted((a, b) => (a.completion?.index ?? 0) - (b.completion?.index ?? 0))) {
    const id = canonical(call.completion?.value);
    const { key = '' } = call.invocation;
    // Each key has its own generator, so two keys may give out the same id.
    const name = JSON.stringify([key, id]);
    const first = firsts.get(name);
    if (first === undefined) {
      firsts.set(name, call);
      continue;
    }
    findings.violation(ownClause, {
      summary: `Id ${id}${ofKey(key)} was given out twice.`,
      operations: operationIndexes(first, call),
      data: { id: call.completion?.value, ...(key === '' ? {} : { key }) },
    });
  }
}
