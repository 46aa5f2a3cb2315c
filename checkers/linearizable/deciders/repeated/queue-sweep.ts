/**
 * Breadth-first beam search for the order of a queue's pairs (see `queue-fronts.ts`). It visits the fronts by *levels*:
 * first all with one completed call, then all with two, and so on. So it can compare fronts that are equally far, and
 * never goes back.
 */
import type { Budget } from '../../budget.ts';
import { NEVER } from '../../search/problem.ts';
import type { PrefixVerdict } from './bisection.ts';
import { isSame } from './ordered-calls.ts';
import type { Front, QueueFronts } from './queue-fronts.ts';
import { commonTo, isPartOf, without } from './spare-calls.ts';

export interface SweepLimits {
  /** How many fronts of a level go on. If there are more, the sweep can't prove a conflict. */
  readonly width: number;
  /**
   * Fronts with the same completed calls become one, which has spent only what all of them have. That leaves far fewer
   * fronts, and each can do at least what its originals can. So the sweep can prove a conflict, but not that there is
   * none.
   */
  readonly isLoose?: true;
}

/** What a spent call counts beside a call that is in the order before its turn. */
const SPENT_CALL_PENALTY = 3;
const STEPS_PER_CHECK = 512;
const LEVELS_PER_SETTLING = 256;
const BYTES_PER_FRONT = 800;

/** A hash of the completed calls → the fronts that have it. */
type Level = Map<number, Front[]>;

export class QueueSweep {
  readonly #fronts: QueueFronts;
  readonly #limits: SweepLimits;
  /** A pair has one or two completed calls, so three levels are in use at a time. */
  readonly #levels: readonly Level[] = [new Map(), new Map(), new Map()];
  #steps = 0;
  #reached = 0;

  constructor(fronts: QueueFronts, limits: SweepLimits) {
    this.#fronts = fronts;
    this.#limits = limits;
  }

  run(budget: Budget): PrefixVerdict {
    return { isLinearizable: this.#isLinearizable(budget), steps: this.#steps, reached: this.#reached };
  }

  #isLinearizable(budget: Budget): boolean | undefined {
    const { width, isLoose = false } = this.#limits;
    let isNarrowed = false;
    this.#add(this.#fronts.begin());
    for (let level = 0; this.#levels.some(({ size }) => size > 0); level++) {
      if (level % LEVELS_PER_SETTLING === 0) this.#settle();
      const all = this.#take(level);
      isNarrowed ||= all.length > width;
      if (isNarrowed && isLoose) return undefined;
      for (const front of all.length > width ? all.sort((a, b) => costOf(a) - costOf(b)).slice(0, width) : all) {
        if (this.#steps++ % STEPS_PER_CHECK === 0 && budget.exceeded(() => 3 * BYTES_PER_FRONT * all.length))
          return undefined;
        const deadline = this.#fronts.deadline(front);
        if (deadline === NEVER) return isLoose ? undefined : true;
        this.#reached = Math.max(this.#reached, deadline);
        for (const next of this.#fronts.next(front)) this.#add(next);
      }
    }
    return isNarrowed ? undefined : false;
  }

  #take(number: number): Front[] {
    const level = this.#levels[number % 3] as Level;
    const all: Front[] = [];
    for (const fronts of level.values()) for (const front of fronts) all.push(front);
    level.clear();
    return all;
  }

  #add(front: Front): void {
    const { enqueues, dequeues, empties } = front;
    const level = this.#levels[
      (enqueues.first + enqueues.ahead.length + dequeues.first + dequeues.ahead.length) % 3
    ] as Level;
    const hash = (enqueues.hash ^ Math.imul(dequeues.hash, 31) ^ Math.imul(empties.hash, 1021)) >> 2;
    const others = level.get(hash) ?? [];
    if (others.length === 0) level.set(hash, others);
    for (let at = others.length - 1; at >= 0; at--) {
      const other = others[at] as Front;
      if (!isSame(other.enqueues, enqueues) || !isSame(other.dequeues, dequeues) || !isSame(other.empties, empties))
        continue;
      if (isAsGood(other, front)) return;
      if (this.#limits.isLoose) {
        others[at] = {
          ...front,
          dequeued: Math.min(front.dequeued, other.dequeued),
          spent: commonTo(front.spent, other.spent),
        };
        return;
      }
      if (isAsGood(front, other)) others.splice(at, 1);
    }
    others.push(front);
  }

  /** Keeps the lists of spent calls short in a long history. */
  #settle(): void {
    const lists = this.#levels.flatMap((level) => [...level.values()]);
    const common = lists
      .flat()
      .map(({ spent }) => spent)
      .reduce(commonTo);
    if (common.length === 0) return;
    this.#fronts.spares.settle(common);
    for (const fronts of lists)
      for (const [at, front] of fronts.entries()) fronts[at] = { ...front, spent: without(front.spent, common) };
  }
}

/** For two fronts with the same completed calls: can the first do all that the second can? */
const isAsGood = (one: Front, other: Front): boolean =>
  one.dequeued <= other.dequeued && isPartOf(one.spent, other.spent);

const costOf = ({ enqueues, dequeues, spent }: Front): number =>
  SPENT_CALL_PENALTY * spent.length + enqueues.ahead.length + dequeues.ahead.length;
