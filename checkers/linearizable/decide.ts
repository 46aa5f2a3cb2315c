/**
 * The table of deciders. A partition goes to those of its kind of model in order, until one proves a verdict. If all
 * pass, the general search decides. `README.md` describes each.
 */
import type { Model } from '../models/index.ts';
import { type Budget, countedBudget, eitherBudget } from './budget.ts';
import { contradictsItself } from './counterexample/contradiction.ts';
import { cutAt } from './counterexample/excerpt.ts';
import { bagSearch, collectionMonitor, queueSweep, stackHeuristics, valueCounts } from './deciders/collections.ts';
import { type Decider, DeciderInput, invalidAt, type Proof, type Work } from './deciders/decider.ts';
import { counterBounds, elementCells, growingMonitor, registerCells, registerMonitor } from './deciders/objects.ts';
import type { Partition, PartitionedHistory } from './prepare/partitions.ts';
import { RegisterTable } from './prepare/register-columns.ts';
import { WideningSearch } from './search/widening.ts';

export type { Conflict } from './deciders/decider.ts';

export type ModelKind = 'register' | 'cells' | 'set' | 'log' | 'counter' | 'queue' | 'stack' | 'bag' | 'other';

export const deciders: Readonly<Record<ModelKind, readonly Decider[]>> = {
  register: [registerMonitor],
  cells: [registerCells],
  set: [growingMonitor, elementCells],
  log: [growingMonitor],
  counter: [counterBounds],
  queue: [collectionMonitor('fifo'), queueSweep],
  stack: [collectionMonitor('lifo'), valueCounts, stackHeuristics],
  bag: [collectionMonitor('any'), bagSearch],
  other: [],
};

const collectionKinds = { fifo: 'queue', lifo: 'stack', any: 'bag' } as const;

export function kindOf<S>(model: Model<S>, initial: unknown): ModelKind {
  const isEmptyAtFirst = model.canonical(model.init(initial)) === model.canonical(model.init(undefined));
  // The deciders of collections take every value for one that an operation inserted.
  if (model.collection !== undefined && isEmptyAtFirst) return collectionKinds[model.collection.order];
  if (model.growing !== undefined) return model.growing.order;
  if (model.counting !== undefined) return 'counter';
  if (model.cells !== undefined) return 'cells';
  return model.asRegister === undefined ? 'other' : 'register';
}

export type Decision = Proof | (Work & { readonly outcome: 'exhausted'; readonly reason: 'time' | 'memory' });

export interface DeciderOptions {
  /** It affects the speed only, never a decision. */
  readonly firstWidth?: number;
  /**
   * False: if a conflict may not be the first, the search doesn't look for an earlier one. Among many clients it rarely
   * finds one.
   */
  readonly locates?: boolean;
}

/** The limit for finding the exact position of a known violation, in units of 512 search steps. */
const LOCATE_STEPS = 200;

/** Returns a function that decides the partitions of one history. */
export function decider<S>(
  history: PartitionedHistory,
  model: Model<S>,
  initial: unknown,
  budget: Budget,
  { firstWidth, locates = true }: DeciderOptions = {},
): (partition: Partition) => Decision {
  const kind = kindOf(model, initial);
  const asRegister = kind === 'register' ? model.asRegister : undefined;
  const registers = asRegister && new RegisterTable(history, asRegister, model.init(initial));
  const context = { history, model, initial, budget, registers };
  return (partition) => {
    const input = new DeciderInput(context, partition);
    for (const one of deciders[kind]) {
      const proof = one.decide(input);
      if (proof === 'pass') continue;
      if (proof.outcome === 'linearizable' || proof.isFirst || one.locatesItself || !locates) return proof;
      // The search may find an earlier conflict than the one that is certain.
      const found = generalSearch(input, eitherBudget(budget, countedBudget(LOCATE_STEPS)), firstWidth);
      return found.outcome === 'exhausted' ? proof : found;
    }
    return generalSearch(input, budget, firstWidth);
  };
}

function generalSearch<S>(input: DeciderInput<S>, budget: Budget, firstWidth: number | undefined): Decision {
  const { history, model, initial } = input.context;
  const { partition } = input;
  const problem = input.problem();
  // The problem may omit irrelevant events. This translates its event positions to those of the partition.
  const positionOf = (event: number): number => partition.completedAt[(problem.events[event] as number) >> 1] as number;
  const isImpossible = (event: number): boolean =>
    contradictsItself(cutAt(history, partition, { model, initial, event: positionOf(event) }), budget);
  const search = new WideningSearch(problem, { budget, firstWidth, isImpossible });
  const found = search.run();
  const work = { configurations: search.configurations, mostHeld: search.mostHeld };
  if (found.outcome === 'linearizable') return { outcome: 'linearizable', ...work };
  if (found.outcome === 'exhausted') return { outcome: 'exhausted', reason: found.reason, ...work };
  return { ...invalidAt(positionOf(found.event), true), ...work };
}
