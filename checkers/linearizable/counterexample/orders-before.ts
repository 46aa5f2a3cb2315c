/**
 * A traced search finds linearizations of every operation before an impossible one. They show a reader what the state
 * can have been, and how it came about. Each order begins at the start of the history, so that it can be followed from
 * the initial state.
 */
import { shortText } from '../../../core/history/index.ts';
import { REJECTED } from '../../models/index.ts';
import { type Budget, budgetOf, countedBudget, eitherBudget } from '../budget.ts';
import type { NamedCall, PartialLinearization } from '../result.ts';
import { search } from '../search/search.ts';
import { linearization } from '../search/trace.ts';
import { QUESTION_STEPS } from './contradiction.ts';
import { type Cut, fullExcerpt } from './excerpt.ts';

const ORDERS_SHOWN = 3;
/** A longer order helps no reader. */
const MAX_EVENTS = 20_000;
/** In a longer history, a search for an order would take longer than finding the violation. */
const MAX_SEARCHED = 1_000;
/** In shorter histories, the search finds all orders at once. */
const SEARCHED = 40;
/** A counterexample without an order is better than a long wait. */
const LIMITS = { timeMs: 1_000, memoryBytes: 256e6 };
/** One order is enough, so the search need not keep all of them. */
const ORDERS_KEPT = 64;

/** `recorded`: each call with the result that the history has for it, even if it returned only after the cut. */
export function ordersBefore<S>(
  cut: Cut<S>,
  recorded: Cut<S>['callOf'],
  name: (local: number) => NamedCall,
  within: Budget,
): readonly PartialLinearization[] {
  const { partition, event, model, initial } = cut;
  if (event > MAX_EVENTS) return [];
  const completed = Array.from(
    partition.events.subarray(0, event).filter((at) => (at & 1) === 1),
    (at) => at >> 1,
  );
  const byState = new Map<string, PartialLinearization>();
  for (const order of possibleOrders(cut, completed, within)) {
    const state = stateAfter(order, { model, initial, callOf: recorded });
    if (state === undefined || order.length <= (byState.get(state)?.calls.length ?? -1)) continue;
    byState.set(state, { calls: order.map(name), state });
  }
  return [...byState.values()]
    .sort((a, b) => b.calls.length - a.calls.length)
    .slice(0, ORDERS_SHOWN)
    .map(({ calls, state }) => ({ calls, state: shortText(state) }));
}

/** Orders of the completed operations, possibly with others that were open. */
function possibleOrders<S>(cut: Cut<S>, completed: readonly number[], within: Budget): readonly (readonly number[])[] {
  // With many operations at a time, a search may take long, and the order of their completions often is a
  // linearization.
  if (completed.length > SEARCHED && stateAfter(completed, cut) !== undefined) return [completed];
  if (completed.length > MAX_SEARCHED) return [];
  const impossible = (cut.partition.events[cut.event] as number) >> 1;
  const before = fullExcerpt({ ...cut, event: cut.event - 1 }, new Set(completed), impossible);
  const budget = eitherBudget(eitherBudget(countedBudget(QUESTION_STEPS), budgetOf(LIMITS)), within);
  const found = search(before.problem, { budget, traced: true, width: ORDERS_KEPT });
  if (found.outcome !== 'linearizable') return [];
  return found.partials.map(({ trace }) => linearization(trace).map((operation) => before.locals[operation] as number));
}

/**
 * Follows the order with the model as users know it: the search merges states that it need not tell apart. `undefined`:
 * the order needs another result of an operation than the one that it returned later, and would confuse a reader.
 */
function stateAfter<S>(
  order: readonly number[],
  { model, initial, callOf }: Pick<Cut<S>, 'model' | 'initial' | 'callOf'>,
): string | undefined {
  let state = model.init(initial);
  for (const local of order) {
    const next = model.step(state, callOf(local));
    if (next === REJECTED) return undefined;
    state = next as S;
  }
  return model.describeState(state);
}
