/**
 * A portfolio of heuristics for a stack in which a value can be pushed several times. No method is fast for all
 * histories, so they take turns. Histories of up to ten clients rarely need more than the first.
 */
import type { Budget } from '../../budget.ts';
import type { Partition } from '../../prepare/partitions.ts';
import { NEVER } from '../../search/problem.ts';
import { decideBag } from '../repeated/bag.ts';
import { bisectConflict } from '../repeated/bisection.ts';
import { type CollectionCalls, withValues } from '../repeated/collection-calls.ts';
import { beamSearch } from './beam-search.ts';
import { StackCalls } from './calls.ts';
import { linearizes, type Pair } from './confirm.ts';
import { StackForward, type StackLimits } from './forward.ts';
import { placeHypothesis } from './from-beam.ts';
import { LocalSearch } from './local-search.ts';
import { StackPairs } from './pairs.ts';
import { refuteByStays } from './stays.ts';

const ALL_STACKS: StackLimits = {
  width: 5_000,
  early: 16,
  above: Number.POSITIVE_INFINITY,
  isHasty: false,
  steps: 8_000_000,
};
/** With more calls open at a time on average, the search for all stacks soon gives up, and comes again last. */
const CROWD = 6;
const CROWD_STEPS = 150_000;
/**
 * These leave out possibilities, so they rarely prove a conflict. The more stacks a search may look at, the fewer of
 * them are dead ends, and the longer it takes.
 */
const SOME_STACKS: readonly StackLimits[] = [
  { width: 30, early: 2, above: 2, isHasty: true, steps: 2_000_000 },
  { width: 30, early: 4, above: 8, isHasty: true, steps: 10_000_000 },
  { width: 100, early: 2, above: 4, isHasty: true, steps: 4_000_000 },
  { width: 300, early: 4, above: 8, isHasty: true, steps: 20_000_000 },
  { ...ALL_STACKS, width: 30, steps: 20_000_000 },
  ALL_STACKS,
];

/** How many changes the local search may try for each call: at first, and then with the same hypothesis. */
const FIRST_CHANGES = 8;
const MORE_CHANGES = 70;
/** Each width gives another hypothesis. Most can be repaired, so several narrow ones are better than a wide one. */
const FIRST_WIDTH = 12;
const LATER_BEAMS = [
  { width: 20, changes: 80 },
  { width: 8, changes: 80 },
  { width: 15, changes: 150 },
  { width: 30, changes: 150 },
  { width: 10, changes: 300 },
  { width: 45, changes: 300 },
];

/** How many of the most suspected values are judged by themselves. */
const SUSPECTS = [2, 3, 4, 6, 9, 14];
const STACKS_OF_SUSPECTS: StackLimits = { ...ALL_STACKS, triesEachPop: true, steps: 600_000 };

export interface StackResult {
  /**
   * -1: the history has a linearization. Otherwise a completion that certainly has none, or `undefined` if neither is
   * known.
   */
  readonly conflict: number | undefined;
  readonly steps: number;
}

export function stackConflict(calls: CollectionCalls, partition: Partition, budget: Budget): StackResult {
  const methods = new StackMethods(calls, partition, budget);
  for (const conflict of methods.inTurns()) {
    if (conflict !== undefined || budget.exceeded(() => 0) !== undefined) return { conflict, steps: methods.steps };
  }
  return { conflict: undefined, steps: methods.steps };
}

type Conflict = StackResult['conflict'];

class StackMethods {
  readonly #calls: CollectionCalls;
  readonly #partition: Partition;
  readonly #length: number;
  readonly #budget: Budget;
  /** Sets of values that were judged by themselves → the result. */
  readonly #judged = new Map<string, Conflict>();
  steps = 0;

  constructor(calls: CollectionCalls, partition: Partition, budget: Budget) {
    this.#calls = calls;
    this.#partition = partition;
    this.#length = partition.events.length;
    this.#budget = budget;
  }

  *inTurns(): Generator<Conflict> {
    const isCrowded = averageOpen(this.#calls, this.#length) > CROWD;
    yield this.#follow(isCrowded ? { ...ALL_STACKS, steps: CROWD_STEPS } : ALL_STACKS);
    // A stack is a bag, too.
    yield this.#refute(decideBag);
    const guess = this.#guessByBeam(FIRST_WIDTH);
    // For a deep stack, the monitor is far quicker than the first step of the search.
    yield this.#confirm(guess.list());
    const search = new LocalSearch(guess, FIRST_WIDTH, this.#budget);
    yield this.#pairUp(search, FIRST_CHANGES);
    yield this.#refute(refuteByStays);
    yield this.#conflictAmong(search.suspectedValues());
    yield this.#pairUp(search, MORE_CHANGES);
    for (const [turn, { width, changes }] of LATER_BEAMS.entries()) {
      const later = new LocalSearch(this.#guessByBeam(width), width, this.#budget);
      yield this.#pairUp(later, changes);
      yield this.#conflictAmong(later.suspectedValues());
      yield this.#follow(SOME_STACKS[turn] as StackLimits);
    }
  }

  #follow(limits: StackLimits, calls = this.#calls): Conflict {
    const forward = new StackForward(calls, limits, this.#budget);
    const found = forward.run();
    this.steps += forward.steps;
    return found;
  }

  /** `explained` asks for less than a stack does. So only its conflicts count. */
  #refute(explained: typeof decideBag): Conflict {
    const { event, steps } = bisectConflict(this.#partition, (end) => explained(this.#calls, end, this.#budget));
    this.steps += steps;
    return event === -1 ? undefined : event;
  }

  #guessByBeam(width: number): StackPairs {
    const pairs = new StackPairs(this.#calls, this.#length);
    const calls = new StackCalls(this.#calls);
    placeHypothesis(pairs, calls, beamSearch(calls, width, pairs.span, this.#budget) ?? []);
    return pairs;
  }

  #pairUp(search: LocalSearch, changesPerCall: number): Conflict {
    const stepsBefore = search.steps;
    const pairs = search.run(changesPerCall * Math.ceil(this.#length / 2));
    this.steps += search.steps - stepsBefore;
    return pairs && this.#confirm(pairs);
  }

  #confirm(pairs: readonly Pair[]): Conflict {
    return linearizes(this.#calls, pairs, this.#length) ? -1 : undefined;
  }

  /**
   * A stack stays a stack if all pushes and pops of a value are left out. So a conflict among a few values is one of
   * the whole history. Their calls rarely overlap, which makes the search fast.
   */
  #conflictAmong(suspected: readonly number[]): Conflict {
    for (const count of SUSPECTS.filter((_, at) => (SUSPECTS[at - 1] ?? 0) < suspected.length)) {
      const values = suspected.slice(0, count).sort((a, b) => a - b);
      const name = values.join();
      if (!this.#judged.has(name))
        this.#judged.set(name, this.#follow(STACKS_OF_SUSPECTS, withValues(this.#calls, new Set(values))));
      if (this.#judged.get(name) !== -1) return this.#judged.get(name);
    }
    return undefined;
  }
}

/** How many calls are open at a time. `length`: the number of events. */
function averageOpen({ insertions, removals, empties }: CollectionCalls, length: number): number {
  let total = 0;
  for (const { invoked, completed } of [...insertions, ...removals, ...empties])
    if (completed !== NEVER) total += completed - invoked;
  return total / length;
}
