/** Judges a history in which several clients did more than one operation at the same time, and explains a violation. */
import type { Operation } from '../../../harness/history/index.ts';
import { type Budget, budgetOf, eitherBudget } from '../budget.ts';
import { clientOf, FAIL, INFO, realTimeOrder } from '../calls.ts';
import { nameCall } from '../evidence.ts';
import { blameMs, judge, prepare } from '../judge.ts';
import type { PartitionedHistory } from '../partitions.ts';
import type { LinearizabilityOptions, LinearizabilityResult } from '../result.ts';
import { notLinearizable } from '../verdicts.ts';
import { decideTies } from './decide.ts';
import { withOpenOnesApart } from './prefix.ts';

/** A caller that wants no evidence often has more histories to check. */
const quietBlameMs = 1_000;

export function judgeTies<S>(history: PartitionedHistory, given: LinearizabilityOptions<S>, budget: Budget): LinearizabilityResult {
  const { onViolation, ...options } = given;
  const startedAt = performance.now();
  const decided = decideTies(history, options, budget);
  if (decided.verdict !== 'invalid') return decided;
  const suspected = { ...decided, mayNotBeFirst: true as const };
  const isQuiet = options.evidence === 'none';
  if (!isQuiet) onViolation?.(suspected);
  const timeMs = isQuiet ? quietBlameMs : blameMs(performance.now() - startedAt);
  const within = eitherBudget(budgetOf({ ...options.limits, timeMs }), budget);
  const own = prepare(operationsOn(history, decided.key), options) as PartitionedHistory;
  const call = firstImpossibleCall(own, options, decided.firstImpossible?.invocation, within);
  if (call === undefined) return suspected;
  const found = notLinearizable(decided.key, nameCall(own, options.model, call), decided.examined);
  if (isQuiet) return found;
  // The usual explanation can follow the order of one client. Its orders might break that of the others.
  const client = clientOf(own.operations[own.calls.invocations[call] as number] as Operation);
  const usual = judge(prepare(own.operations, options, { client }) as PartitionedHistory, options, within);
  if (usual.firstImpossible?.invocation !== found.firstImpossible?.invocation) return found;
  const { longestPartials: _, mayNotBeFirst: __, minimal, ...evidence } = usual;
  return { ...evidence, ...found, ...(minimal === undefined ? {} : { minimal: { ...minimal, verified: false } }) };
}

function operationsOn({ operations, calls, callOf }: PartitionedHistory, key: string | undefined): readonly Operation[] {
  if (key === undefined) return operations;
  return operations.filter((_, position) => calls.callAt[position] !== -1 && callOf(calls.callAt[position] as number).key === key);
}

/** The first call at whose completion the results so far contradict each other. `undefined`: the budget ended first. */
function firstImpossibleCall<S>(
  history: PartitionedHistory,
  options: LinearizabilityOptions<S>,
  suspectIndex: number | undefined,
  budget: Budget,
): number | undefined {
  const { operations, calls, placeOf } = history;
  const completed = Array.from(realTimeOrder(operations).positions).flatMap((position) => {
    const call = calls.callAt[position] as number;
    return call !== -1 && placeOf[call] !== -1 && calls.outcomes[call] !== INFO && calls.completions[call] === position ? [call] : [];
  });
  const suspect = completed.findIndex((call) => operations[calls.invocations[call] as number]?.index === suspectIndex);
  const guesses = [suspect - 1, suspect];
  let [explained, certain] = [0, completed.length - 1];
  while (explained < certain) {
    const guess = guesses.shift() ?? (explained + certain) >> 1;
    if (guess < explained || guess >= certain) continue;
    const prefix = prepare(knownAt(history, completed[guess] as number), options);
    if ('problem' in prefix || budget.exceeded(() => 0) !== undefined) return undefined;
    const { verdict, reason } = decideTies(prefix, options, budget);
    if (verdict === 'invalid') certain = guess;
    else if (verdict === 'valid' || reason?.kind === 'vacuous') explained = guess + 1;
    else return undefined;
  }
  return completed[certain];
}

/** The history up to the completion of `last`. Operations that fail later never took effect. */
function knownAt({ operations, calls, callOf }: PartitionedHistory, last: number): readonly Operation[] {
  const { positions } = realTimeOrder(operations);
  const past = positions.slice(0, positions.indexOf(calls.completions[last] as number) + 1).sort();
  const isPast = new Set(past);
  const prefix = Array.from(past).flatMap((position): readonly Operation[] => {
    const [operation, call] = [operations[position] as Operation, calls.callAt[position] as number];
    if (call === -1 || isPast.has(calls.completions[call] as number)) return [operation];
    if (calls.outcomes[call] === FAIL) return [];
    // The missing completion may have named the key, or a part of the argument.
    const { key, input } = callOf(call);
    return [{ ...operation, value: input, ...(key === undefined ? {} : { key }) }];
  });
  return withOpenOnesApart(prefix);
}
