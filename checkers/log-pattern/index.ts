/**
 * Log pattern: did a node print that its own state is impossible? The program knows its state better than any outside
 * observer, so the checker quotes its lines. The absence of such lines doesn't show that the target is correct, so this
 * checker alone never makes a run valid.
 */

import type { Complaint, RunEvidence } from '../../core/evidence/index.ts';
import type { CheckResult } from '../../core/history/index.ts';
import { counted } from '../../core/util/counted.ts';
import { lastError } from '../../core/util/last-error.ts';
import type { Checker } from '../checker.ts';
import { collectFindings } from '../evidence/index.ts';
import { defaultLogPatterns } from './patterns.ts';

export { type OutputScan, scanOutput } from './scan.ts';

const question = 'Did no node print a line that must never be printed?';

export const logPattern: Checker = {
  name: 'log-pattern',
  question,
  clauses: [...new Set(defaultLogPatterns.map(({ meaning }) => meaning))],
  subject: 'run',
  applies: (evidence) => printedLines(evidence) > 0,
  check: checkLogPattern,
};

function printedLines({ output = [] }: RunEvidence): number {
  return output.reduce((sum, { lines }) => sum + lines, 0);
}

export function checkLogPattern(evidence: RunEvidence): CheckResult {
  const findings = collectFindings<string>();
  const totals = new Map<string, number>();
  for (const { node, counts, complaints } of evidence.output ?? []) {
    for (const complaint of complaints) {
      findings.violation(complaint.meaning, {
        summary: `${node} printed ${complaint.meaning} on line ${complaint.lineNumber} of its log: ${lastError(complaint.before) ?? complaint.line}`,
        logLines: quotation(node, complaint),
        data: { node, lineNumber: complaint.lineNumber },
      });
    }
    for (const [meaning, count] of Object.entries(counts)) totals.set(meaning, (totals.get(meaning) ?? 0) + count);
  }
  const lines = printedLines(evidence);
  const complaintCount = [...totals.values()].reduce((sum, count) => sum + count, 0);
  const examined = { lines, complaints: complaintCount };
  const [first] = findings.evidence;
  if (first !== undefined) {
    const all = [...totals].map(([meaning, count]) => `${meaning}: ${count}`).join(', ');
    const summary = complaintCount === 1 ? first.summary : `${first.summary} (${complaintCount} such lines: ${all})`;
    return { verdict: 'invalid', question, summary, examined, evidence: findings.evidence };
  }
  const summary = lines === 0 ? 'There are no log lines.' : cleanLinesInWords(examined);
  return { verdict: lines === 0 ? 'unknown' : 'valid', question, summary, examined, evidence: [] };
}

export const cleanLinesInWords = ({ lines = 0 }: CheckResult['examined']): string =>
  counted`The nodes printed ${lines} line[s], [which matches no|and none of them matches a] forbidden pattern.`;

/** The line and its stack trace, in the order of the log. */
function quotation(
  node: string,
  { before, line, after }: Complaint,
): readonly { readonly node: string; readonly line: string }[] {
  return [...before, line, ...after].map((quoted) => ({ node, line: quoted }));
}
