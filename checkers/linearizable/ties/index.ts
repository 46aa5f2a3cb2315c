/** Judges a history in which several clients did more than one operation at the same time, and explains a violation. */
import type { Operation, Process } from '../../../core/history/index.ts';
import { type Budget, budgetOf, eitherBudget } from '../budget.ts';
import { nameCall, withIndexes } from '../counterexample/counterexample.ts';
import { blameMs, judge, prepare } from '../judge.ts';
import { clientOf, INFO } from '../prepare/calls.ts';
import type { PartitionedHistory } from '../prepare/partitions.ts';
import type { LinearizabilityOptions, LinearizabilityResult, NamedCall, PartialLinearization } from '../result.ts';
import { notLinearizable } from '../verdicts.ts';
import { TiedBlame } from './blame.ts';
import { decideTies } from './decide.ts';
import { needsEachCall } from './minimality.ts';
import { operationsOn } from './prefix.ts';

/** A caller that wants no evidence often has more histories to check. */
const quietBlameMs = 1_000;

export function judgeTies<S>(
  history: PartitionedHistory,
  given: LinearizabilityOptions<S>,
  budget: Budget,
): LinearizabilityResult {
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
  const blame = new TiedBlame(own, options, within);
  const call = blame.firstImpossible(decided.firstImpossible?.invocation);
  if (call === undefined) return suspected;
  const name = (one: number): NamedCall => nameCall(own, options.model, one);
  const found = notLinearizable(decided.key, name(call), decided.examined);
  if (isQuiet) return found;
  const usual = usualEvidence(own, name(call), options, within);
  const core = usual.minimal === undefined ? blame.core(call) : undefined;
  const evidence =
    core === undefined ? usual : { ...usual, ...withIndexes(core.map(name), blame.sourcesOf(core).map(name), false) };
  const { minimal } = evidence;
  if (minimal === undefined || minimal.verified) return { ...found, ...evidence };
  return {
    ...found,
    ...evidence,
    minimal: { ...minimal, verified: needsEachCall(own.operations, minimal.core, options, within) },
  };
}

type Evidence = Pick<LinearizabilityResult, 'longestPartials' | 'minimal' | 'minimalSubHistory' | 'abortedReads'>;

/** The usual counterexample can follow the order of one client only. Returns what is true of it for all clients. */
function usualEvidence<S>(
  history: PartitionedHistory,
  impossible: NamedCall,
  options: LinearizabilityOptions<S>,
  budget: Budget,
): Evidence {
  if (budget.exceeded(() => 0) !== undefined) return {};
  const usual = judge(
    prepare(history.operations, options, { client: impossible.process }) as PartitionedHistory,
    options,
    budget,
  );
  if (usual.firstImpossible?.invocation !== impossible.invocation) return {};
  const { minimal, minimalSubHistory, abortedReads } = usual;
  const longestPartials = usual.longestPartials?.filter((order) => keepsOrderOfClients(history, order)) ?? [];
  return {
    ...(abortedReads === undefined ? {} : { abortedReads }),
    ...(longestPartials.length === 0 ? {} : { longestPartials }),
    ...(minimal === undefined || minimalSubHistory === undefined
      ? {}
      : { minimalSubHistory, minimal: { ...minimal, verified: minimal.verified && history.isOrderExact } }),
  };
}

function keepsOrderOfClients({ operations, calls, placeOf }: PartitionedHistory, order: PartialLinearization): boolean {
  const places = new Map(order.calls.map(({ invocation }, place) => [invocation, place]));
  /** Client → the last place in the order of the calls that it has ended so far. */
  const latest = new Map<Process, number>();
  for (const [position, operation] of operations.entries()) {
    const call = calls.callAt[position] as number;
    if (call === -1 || placeOf[call] === -1) continue;
    const place =
      places.get((operations[calls.invocations[call] as number] as Operation).index) ?? Number.POSITIVE_INFINITY;
    const before = latest.get(clientOf(operation)) ?? -1;
    if (operation.type === 'invoke' && place < before) return false;
    if (operation.type !== 'invoke' && calls.outcomes[call] !== INFO)
      latest.set(clientOf(operation), Math.max(before, place));
  }
  return true;
}
