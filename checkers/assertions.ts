/**
 * Assertions: what the code of the system, or of its clients, says of itself. `always` must hold whenever it is
 * reached. `sometimes` must happen at least once, or the run has not exercised what it was meant to.
 */

import { type AssertionFields, assertionEvents, type LogRecord, type RunEvidence } from '../core/evidence/index.ts';
import type { CheckResult } from '../core/history/index.ts';
import { counted } from '../core/util/counted.ts';
import type { Checker } from './checker.ts';
import { collectFindings, invalidResult, resultMaker } from './evidence/index.ts';

const question =
  'Did everything hold that the code says must always hold, and did everything happen that it says must happen?';
const clause = 'does-not-hold';

export const assertions: Checker = {
  name: 'assertions',
  question,
  clauses: [clause],
  applies: (evidence) => assertionsIn(evidence).length > 0 || expectedIn(evidence).length > 0,
  check: checkAssertions,
};

interface Asserted extends AssertionFields {
  readonly record: LogRecord;
}

function assertionsIn({ logs }: RunEvidence): readonly Asserted[] {
  return logs.flatMap((record) =>
    record.event === assertionEvents.always || record.event === assertionEvents.sometimes
      ? [{ ...(record.fields as unknown as AssertionFields), record }]
      : [],
  );
}

/** What the target says must happen, even if its code never gets there. */
function expectedIn({ target }: RunEvidence): readonly string[] {
  const { sometimes = [] } = (target ?? {}) as { readonly sometimes?: readonly string[] };
  return sometimes;
}

export function checkAssertions(evidence: RunEvidence): CheckResult {
  const all = assertionsIn(evidence);
  const findings = collectFindings<typeof clause>();
  const always = new Set<string>();
  const happened = new Map<string, boolean>(expectedIn(evidence).map((that) => [that, false]));
  for (const { that, holds, details, record } of all) {
    if (record.event === assertionEvents.sometimes) {
      happened.set(that, holds || happened.get(that) === true);
      continue;
    }
    always.add(that);
    if (holds) continue;
    findings.violation(clause, {
      summary: `${record.node} says that this doesn't hold: ${that}.`,
      logLines: [{ node: record.node, line: record.line }],
      ...(details === undefined ? {} : { data: { details } }),
    });
  }
  const never = [...happened].flatMap(([that, did]) => (did ? [] : [that]));
  const examined = { always: always.size, sometimes: happened.size, never: never.length };
  if (findings.total > 0) return invalidResult(question, findings, examined);
  const result = resultMaker(question, examined);
  if (always.size + happened.size === 0) return result('unknown', 'The code asserted nothing.');
  if (never.length > 0) return result('unknown', `This never happened: ${never.join('; ')}.`);
  return result(
    'valid',
    counted`${always.size} assertion[s] held whenever [it was|they were] reached, and ${happened.size} thing[s] happened that must happen.`,
  );
}
