/** The checker that judges the transactions of a run. */
import { z } from 'zod';
import type { RunEvidence } from '../../core/evidence/index.ts';
import { isTransaction, OperationTransactions } from '../../core/formats/transactions/index.ts';
import type { CheckResult, Evidence } from '../../core/history/index.ts';
import type { Checker, CheckLimits } from '../checker.ts';
import { checkIsolation } from './check.ts';
import { implies, type Level, levels, promises } from './levels.ts';
import type { Anomaly, IsolationResult } from './result.ts';

const question = 'Are the transactions isolated from each other as the database promises?';
const target = z.object({ isolation: z.enum(levels) });

export const isolation: Checker = {
  name: 'isolation',
  question,
  applies: ({ history }) => history.some(isTransaction),
  check(evidence: RunEvidence, limits: CheckLimits): CheckResult {
    const transactions = new OperationTransactions();
    for (const operation of evidence.history) if (isTransaction(operation)) transactions.add(operation);
    if (transactions.table.count === 0)
      return {
        verdict: 'unknown',
        question,
        summary: 'The run has no transactions.',
        examined: { transactions: 0 },
        evidence: [],
      };
    return asCheckResult(checkIsolation(transactions.table, { promised: promisedBy(evidence), limits }));
  },
};

/** The level that a target promises as `isolation`. Absent: the strongest. */
export function promisedBy({ target: definition }: Pick<RunEvidence, 'target'>): Level {
  const parsed = target.safeParse(definition);
  return parsed.success ? parsed.data.isolation : 'strict-serializable';
}

function asCheckResult(result: IsolationResult): CheckResult {
  const { verdict, summary, examined, anomalies, promised, strongest, notes } = result;
  return {
    verdict,
    question,
    summary,
    examined: { ...examined },
    evidence: [
      ...anomalies.map((anomaly) => evidenceOf(anomaly, promised)),
      ...strongest.map(
        (level): Evidence => ({
          kind: 'proof',
          summary: `${level} holds: ${promises[level]}. Phantoms were not tested.`,
        }),
      ),
      ...notes.map((note): Evidence => ({ kind: 'context', summary: note })),
    ],
  };
}

function evidenceOf({ name, title: words, transactions, breaks, explanation }: Anomaly, promised: Level): Evidence {
  const isViolation = breaks.some((level) => implies(promised, level));
  const title = `${words.charAt(0).toUpperCase()}${words.slice(1)}`;
  return {
    kind: isViolation ? 'violation' : 'context',
    summary: `${title}: ${[...explanation.steps.map(({ reason }) => reason), explanation.conclusion].join(' ')}`,
    operations: explanation.transactions.flatMap(({ places }) => places).sort((a, b) => a - b),
    data: {
      clause: words.replace(/ \(.*\)$/, '').replaceAll(' ', '-'),
      anomaly: name,
      transactions,
      breaks,
      story: { title, ...explanation },
    },
  };
}
