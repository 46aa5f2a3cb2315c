/** Decides one partition by the fastest method that applies: a monitor if all written values are distinct, otherwise the search. */
import type { CollectionOrder, Model } from '../models/index.ts';
import { type Budget, countedBudget, eitherBudget } from './budget.ts';
import { contradictsItself } from './counterexample/contradiction.ts';
import { cutAt } from './counterexample/excerpt.ts';
import { cellConflict } from './deciders/cell-conflict.ts';
import {
  type CellCalls,
  type CollectionSpans,
  canChooseRemovals,
  cellCalls,
  collectionMonitors,
  collectionSpans,
  elementCalls,
  firstConflict,
  growingCalls,
  growingConflict,
  takeValues,
  withEveryUnknownRemoval,
  wrongTotal,
} from './deciders/monitors/index.ts';
import { firstImpossibleCompletion, hasUniqueWrites } from './deciders/register-monitor.ts';
import { type CollectionCalls, collectionCalls, collectionConflict, miscount, stackConflict } from './deciders/repeated/index.ts';
import { modelProblem, registerProblem } from './prepare/formulate.ts';
import type { Partition, PartitionedHistory } from './prepare/partitions.ts';
import { RegisterTable, relevantCalls } from './prepare/register-columns.ts';
import type { Problem } from './search/problem.ts';
import { WideningSearch } from './search/widening.ts';

export interface Conflict {
  /** The position in the partition's events of a completion that can't be explained. */
  readonly event: number;
  /** False: an earlier completion may have no explanation either. */
  readonly isFirst: boolean;
}

/** `configurations`: how many the search examined. `mostHeld`: how many it held at a time; its memory grows with this number. */
export type Decision = { readonly configurations: number; readonly mostHeld: number } & (
  | { readonly outcome: 'linearizable' }
  | ({ readonly outcome: 'not-linearizable' } & Conflict)
  | { readonly outcome: 'exhausted'; readonly reason: 'time' | 'memory' }
);

export interface DeciderOptions {
  /** It affects the speed only, never a decision. */
  readonly firstWidth?: number;
  /** False: if a conflict may not be the first, the search doesn't look for an earlier one. Among many clients it rarely finds one. */
  readonly locates?: boolean;
}

/** Returns a function that decides the partitions of one history. */
export function decider<S>(
  history: PartitionedHistory,
  model: Model<S>,
  initial: unknown,
  budget: Budget,
  { firstWidth, locates = true }: DeciderOptions = {},
): (partition: Partition) => Decision {
  const { asRegister, collection, growing, counting, cells } = model;
  const decideBySearch = (problem: Problem, partition: Partition, within: Budget): Decision => {
    // The problem may omit irrelevant events. This translates its event positions to those of the partition.
    const positionOf = (event: number): number => partition.completedAt[(problem.events[event] as number) >> 1] as number;
    const isImpossible = (event: number): boolean =>
      contradictsItself(cutAt(history, partition, { model, initial, event: positionOf(event) }), within);
    const search = new WideningSearch(problem, { budget: within, firstWidth, isImpossible });
    const found = search.run();
    const examined = { configurations: search.configurations, mostHeld: search.mostHeld };
    if (found.outcome === 'linearizable') return { outcome: 'linearizable', ...examined };
    if (found.outcome === 'exhausted') return { outcome: 'exhausted', reason: found.reason, ...examined };
    return { outcome: 'not-linearizable', event: positionOf(found.event), isFirst: true, ...examined };
  };
  const decideModel = (partition: Partition, within: Budget = budget): Decision =>
    decideBySearch(modelProblem(history, partition, model, initial), partition, within);
  /** The search may find an earlier conflict than the one that is certain. */
  const located = (partition: Partition, certain: number): Decision => {
    const found = locates ? decideModel(partition, eitherBudget(budget, countedBudget(LOCATE_STEPS))) : undefined;
    return found === undefined || found.outcome === 'exhausted' ? monitorDecision(certain, false) : found;
  };
  const decideCells = (calls: CellCalls, partition: Partition): Decision => {
    const { conflict, steps, held } = cellConflict(calls, partition, () => modelProblem(history, partition, model, initial), budget);
    if (conflict === undefined) return decideModel(partition);
    return conflict === -1 ? { outcome: 'linearizable', configurations: steps, mostHeld: held } : located(partition, conflict);
  };
  const decideStack = (calls: CollectionCalls, partition: Partition): Decision => {
    const { conflict, steps } = stackConflict(calls, partition, budget);
    if (conflict === undefined) return decideModel(partition);
    return conflict === -1 ? { ...monitorDecision(-1), configurations: steps } : located(partition, conflict);
  };
  const decideRepeated = (partition: Partition, { order, as }: NonNullable<Model<S>['collection']>): Decision => {
    const calls = collectionCalls(history, partition, as);
    if (calls === undefined) return decideModel(partition);
    // Counts are the quickest proof that a stack is wrong.
    const miscounted = order === 'lifo' ? miscount(calls) : -1;
    if (miscounted !== -1) return located(partition, miscounted);
    if (order === 'lifo') return decideStack(calls, partition);
    const { event, isFirst, steps } = collectionConflict(calls, order, partition, budget);
    return event === undefined ? decideModel(partition) : { ...monitorDecision(event, isFirst), configurations: steps };
  };
  const isEmptyAtFirst = model.canonical(model.init(initial)) === model.canonical(model.init(undefined));
  if (collection !== undefined && isEmptyAtFirst) {
    return (partition) => {
      const spans = collectionSpans(history, partition, collection.as);
      if (spans === undefined) return decideRepeated(partition, collection);
      const decision = decideCollection(spans, partition, collection.order, budget) ?? decideModel(partition);
      return decision.outcome === 'not-linearizable' && !decision.isFirst ? located(partition, decision.event) : decision;
    };
  }
  if (growing !== undefined) {
    return (partition) => {
      const calls = growingCalls(history, partition, initial, growing);
      const conflict = calls && growingConflict(calls, growing.order, partition);
      if (conflict?.isFirst) return monitorDecision(conflict.event);
      if (conflict !== undefined) return located(partition, conflict.event);
      const elements = growing.order === 'set' ? elementCalls(history, partition, initial) : undefined;
      return elements === undefined ? decideModel(partition) : decideCells(elements, partition);
    };
  }
  if (counting !== undefined) {
    return (partition) => {
      const wrong = wrongTotal(history, partition, Number(model.init(initial)), counting.as);
      return wrong === -1 ? decideModel(partition) : located(partition, wrong);
    };
  }
  if (cells !== undefined) {
    const initialOf = (cell: string): unknown => cells.initial(model.init(initial), cell);
    return (partition) => {
      const calls = cellCalls(history, partition, cells.as, initialOf);
      return calls === undefined ? decideModel(partition) : decideCells(calls, partition);
    };
  }
  if (asRegister === undefined) return decideModel;
  const table = new RegisterTable(history, asRegister, model.init(initial));
  return (partition) => {
    const columns = table.columnsOf(partition);
    if (columns === undefined) return decideModel(partition);
    const relevant = relevantCalls(columns, partition.completedAt);
    return hasUniqueWrites(columns, relevant)
      ? monitorDecision(firstImpossibleCompletion(columns, relevant, partition))
      : decideBySearch(registerProblem(columns, relevant, partition), partition, budget);
  };
}

/** The limit for finding the exact position of a known violation, in units of 512 search steps. */
const LOCATE_STEPS = 200;

/**
 * Decides a collection of distinct values. Removals with an unknown result are the difficult part, so the monitor runs several times:
 * - without them. If it finds an explanation, the history has one, because these removals need not have taken effect.
 * - with the values that they probably took. If it finds an explanation, the history has one.
 * - with a removal for every value that could need one. If it still finds a conflict, or if there are too few removals, the history has no
 *   explanation.
 *
 * For the histories in between, it tries other values for these removals. `undefined`: the search has to decide.
 */
function decideCollection(spans: CollectionSpans, { events }: Partition, order: CollectionOrder, budget: Budget): Decision | undefined {
  const conflictBefore = collectionMonitors[order];
  const without = firstConflict((end) => conflictBefore(spans, end), events.length);
  if (without === -1 || spans.unknownRemovals.length === 0) return monitorDecision(without);
  const isExplained = (end: number): boolean => {
    const taken = takeValues(spans, order, end);
    return taken.conflict === -1 && conflictBefore(taken.spans, end) === -1;
  };
  if (isExplained(events.length)) return monitorDecision(-1);
  const relaxed = withEveryUnknownRemoval(spans);
  const certain = firstConflict((end) => earlier(conflictBefore(relaxed, end), takeValues(spans, order, end).conflict), events.length);
  if (certain === -1)
    return canChooseRemovals(spans, (chosen) => conflictBefore(chosen, events.length) === -1, budget) ? monitorDecision(-1) : undefined;
  return monitorDecision(certain, isExplained(certain));
}

/** The earlier of two positions, each of which is -1 if there is none. */
const earlier = (a: number, b: number): number => (a === -1 || b === -1 ? Math.max(a, b) : Math.min(a, b));

/** The decision of a monitor. `event`: an impossible completion, or -1. */
function monitorDecision(event: number, isFirst = true): Decision {
  const examined = { configurations: 0, mostHeld: 0 };
  return event === -1 ? { outcome: 'linearizable', ...examined } : { outcome: 'not-linearizable', event, isFirst, ...examined };
}
