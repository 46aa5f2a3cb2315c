/** The checker that judges every register key of a run as a linearizable cas-register. */

import type { RunEvidence } from '../../core/evidence/index.ts';
import type { CheckResult, Evidence, Operation } from '../../core/history/index.ts';
import { counted } from '../../core/util/counted.ts';
import type { Checker, CheckLimits } from '../checker.ts';
import { casRegister } from '../models/register.ts';
import { allowedResults } from './counterexample/allowed-results.ts';
import { checkLinearizableInParallel } from './parallel/index.ts';
import type { LinearizabilityResult, NamedCall } from './result.ts';

const question = 'Does one total order of the register operations, consistent with real time, explain every result?';
/**
 * Time limit for finding the results that would have been possible. They explain a violation; the verdict does not
 * depend on them.
 */
const explainMs = 5_000;
const STEPS_SHOWN = 12;
/** How many operations of a partial order the evidence lists for the report's diagram. */
const ORDER_SHOWN = 60;
const registerFunctions = new Set(casRegister.functions);

/** The checker `linearizable`, which judges the register operations of a run. */
export const linearizableChecker: Checker = {
  name: 'linearizable',
  question,
  applies: ({ history }) => registerOperations(history).length > 0,
  async check(evidence: RunEvidence, limits: CheckLimits): Promise<CheckResult> {
    const operations = registerOperations(evidence.history);
    if (operations.length === 0) {
      return {
        verdict: 'unknown',
        question,
        summary: 'The run has no register operations (read, write or cas with a key).',
        examined: { operations: 0 },
        evidence: [],
      };
    }
    // In the history of a run, an invocation has the whole argument. So the result of a write only confirms it.
    const options = { model: casRegister, limits, writeAnswers: 'ignore' as const };
    const result = await checkLinearizableInParallel(operations, options);
    const explained = { ...options, limits: { ...limits, timeMs: Math.min(explainMs, limits.timeMs) } };
    return asCheckResult(
      result,
      result.verdict === 'invalid' ? allowedResults(operations, explained, result) : undefined,
    );
  },
};

/** Does this checker judge the operation? Other checkers judge the rest of a run's history. */
export function isRegisterOperation(operation: Operation): boolean {
  return operation.process !== 'nemesis' && operation.key !== undefined && registerFunctions.has(operation.f);
}

/** Sets, counters and others are read too. What is under a key that any other function uses is no register. */
function registerOperations(history: readonly Operation[]): readonly Operation[] {
  const others = new Set(history.flatMap((operation) => (isRegisterOperation(operation) ? [] : [operation.key])));
  return history.filter((operation) => isRegisterOperation(operation) && !others.has(operation.key));
}

/**
 * Converts the result to the common form of all checkers. `allowed`: the results that the impossible operation could
 * have had, if known.
 */
function asCheckResult(result: LinearizabilityResult, allowed: readonly unknown[] | undefined): CheckResult {
  const { verdict, summary, examined } = result;
  return { verdict, question, summary, examined: { ...examined }, evidence: evidenceOf(result, allowed) };
}

function evidenceOf(result: LinearizabilityResult, allowed: readonly unknown[] | undefined): Evidence[] {
  const evidence: Evidence[] = [];
  const { firstImpossible, minimal, longestPartials, abortedReads, reason, examined } = result;
  if (reason?.kind === 'invalid-history') {
    evidence.push({ kind: 'context', summary: reason.message, operations: [reason.index] });
  }
  if (firstImpossible !== undefined) {
    evidence.push({
      kind: 'violation',
      summary: `The history before this completion has an explanation, but no order also explains ${firstImpossible.description}.`,
      operations: indexesOf([firstImpossible]),
      ...(allowed === undefined ? {} : { data: { allowed } }),
    });
  }
  if (minimal !== undefined) {
    const shown = [...minimal.context, ...minimal.core].sort((a, b) => a.invocation - b.invocation);
    const claim =
      shown.length === 1
        ? 'This result is impossible, whatever the other operations did'
        : 'These operations contradict each other';
    evidence.push({
      kind: 'violation',
      summary: `${claim}: ${shown.slice(-STEPS_SHOWN).map(sentence).join('; ')}${shown.length > STEPS_SHOWN ? ` (the last ${STEPS_SHOWN} of ${shown.length})` : ''}.`,
      operations: indexesOf(shown),
      data: { core: indexesOf(minimal.core), minimal: minimal.verified },
    });
  }
  for (const { read, write } of abortedReads ?? []) {
    evidence.push({
      kind: 'violation',
      summary: `${sentence(read)} saw the value of ${sentence(write)}, which failed: an aborted read.`,
      operations: indexesOf([write, read]),
    });
  }
  for (const partial of longestPartials ?? []) {
    evidence.push({
      kind: 'context',
      summary: `A partial explanation: ${steps(partial.calls)}; then the state is ${partial.state}.`,
      operations: indexesOf(partial.calls),
      data: { order: partial.calls.slice(-ORDER_SHOWN).map(({ invocation }) => invocation), state: partial.state },
    });
  }
  if (result.verdict === 'valid') {
    evidence.push({
      kind: 'proof',
      summary: counted`An order was found on [|each of ]${examined.partitions} key[s], for ${examined.constraining} completed operation[s].`,
    });
  }
  return evidence;
}

const sentence = (call: NamedCall): string =>
  `process ${call.process} ${call.description} (index ${call.invocation}${call.completion === undefined ? '' : `–${call.completion}`})`;

/** Describes the last steps only. The evidence lists all operations beside this text. */
function steps(calls: readonly NamedCall[]): string {
  if (calls.length === 0) return 'nothing takes effect';
  const shown = calls.slice(-STEPS_SHOWN).map((call) => call.description);
  return [...(calls.length > STEPS_SHOWN ? [`… ${calls.length - STEPS_SHOWN} operations`] : []), ...shown].join(
    ', then ',
  );
}

function indexesOf(calls: readonly NamedCall[]): number[] {
  return calls
    .flatMap((call) => (call.completion === undefined ? [call.invocation] : [call.invocation, call.completion]))
    .sort((a, b) => a - b);
}
