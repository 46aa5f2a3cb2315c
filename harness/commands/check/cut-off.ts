/** Verdicts on histories whose end is missing. */
import type { Check, ModelCheck, TransactionCheck } from './protocol.ts';

const note = 'This run was cut off, or is still going. Its history may lack the end.';

/** Scripts and `--quiet` show only the summary, so it begins with the line that was not judged. */
export function withTornLine<Result extends { readonly summary: string }>(
  result: Result,
  line: number | undefined,
): Result {
  return line === undefined
    ? result
    : { ...result, summary: `Line ${line} breaks off and was left out. ${result.summary}` };
}

/**
 * For the history of a run that never finished. What is missing could still show a violation, so such a history is
 * never valid.
 */
export function withoutEnd(check: Check): Check {
  if (check.kind === 'model') return modelWithoutEnd(check);
  return check.kind === 'transactions' ? transactionsWithoutEnd(check) : check;
}

function transactionsWithoutEnd(check: TransactionCheck): TransactionCheck {
  const { result } = check;
  if (result.verdict !== 'valid') return check;
  const summary = `Undecided: the run was cut off. What it recorded is valid: ${result.summary}`;
  return { ...check, result: { ...result, verdict: 'unknown', summary } };
}

function modelWithoutEnd(check: ModelCheck): ModelCheck {
  const { result } = check;
  const notes = [note, ...check.notes];
  // No later record can explain a violation, because the history is complete up to its last line.
  if (result.verdict !== 'valid') return { ...check, notes };
  const message = `Undecided: the run was cut off. What it recorded is linearizable (${result.examined.constraining} completed operations).`;
  return {
    ...check,
    notes,
    result: { ...result, verdict: 'unknown', summary: message, reason: { kind: 'vacuous', message } },
  };
}
