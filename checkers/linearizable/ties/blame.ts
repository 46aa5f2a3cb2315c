/**
 * Bisection finds the call to blame for a violation among operations with equal times, and others that contradict it.
 * Each step decides a part of the history.
 */
import { canonical } from '../../models/index.ts';
import type { Budget } from '../budget.ts';
import { prepare } from '../judge.ts';
import type { PartitionedHistory } from '../prepare/partitions.ts';
import type { LinearizabilityOptions } from '../result.ts';
import { decideTies } from './decide.ts';
import { endedCalls, withResultsOf } from './prefix.ts';

/** A contradiction is looked for among so many of the last calls. */
const windows = [6, 16, 48];

export class TiedBlame<S> {
  readonly #history: PartitionedHistory;
  readonly #options: LinearizabilityOptions<S>;
  readonly #budget: Budget;
  readonly #ended: readonly number[];

  /** `history` has no linearization. */
  constructor(history: PartitionedHistory, options: LinearizabilityOptions<S>, budget: Budget) {
    this.#history = history;
    this.#options = options;
    this.#budget = budget;
    this.#ended = endedCalls(history, options.model);
  }

  /** The first call with which the results so far contradict each other. `undefined`: the budget ended first. */
  firstImpossible(suspectIndex: number | undefined): number | undefined {
    const { operations, calls } = this.#history;
    const suspect = this.#ended.findIndex(
      (call) => operations[calls.invocations[call] as number]?.index === suspectIndex,
    );
    const guesses = [suspect - 1, suspect];
    let [explained, certain] = [0, this.#ended.length - 1];
    while (explained < certain) {
      const guess = guesses.shift() ?? (explained + certain) >> 1;
      if (guess < explained || guess >= certain) continue;
      const contradict = this.#contradict(this.#ended.slice(0, guess + 1));
      if (contradict === undefined) return undefined;
      if (contradict) certain = guess;
      else explained = guess + 1;
    }
    return this.#ended[certain];
  }

  /**
   * A few calls up to `impossible` that contradict each other, whatever the others did. `undefined`: none were found.
   */
  core(impossible: number): readonly number[] | undefined {
    const upTo = this.#ended.slice(0, this.#ended.indexOf(impossible) + 1);
    let core = windows.map((length) => upTo.slice(-length)).find((last) => this.#contradict(last) === true);
    for (const call of core?.slice(0, -1) ?? []) {
      const rest = core?.filter((other) => other !== call) ?? [];
      if (this.#contradict(rest) === true) core = rest;
    }
    return core;
  }

  /** The last call that put in place what each call of the core returned. */
  sourcesOf(core: readonly number[]): readonly number[] {
    const { operations, calls, callOf } = this.#history;
    const timeAt = (position: number | undefined): number => operations[position as number]?.time as number;
    const sources = core.flatMap((call) => {
      const { key, input, output } = callOf(call);
      if (input !== null || output === null || typeof output === 'symbol') return [];
      const isSource = (other: number): boolean =>
        callOf(other).key === key &&
        timeAt(calls.invocations[other]) <= timeAt(calls.completions[call]) &&
        canonical(callOf(other).input) === canonical(output);
      return this.#ended.findLast(isSource) ?? [];
    });
    return [...new Set(sources)].filter((call) => !core.includes(call));
  }

  #contradict(known: readonly number[]): boolean | undefined {
    if (this.#budget.exceeded(() => 0) !== undefined) return undefined;
    const part = prepare(withResultsOf(this.#history, known), this.#options);
    if ('problem' in part) return undefined;
    const { verdict, reason } = decideTies(part, this.#options, this.#budget);
    return verdict === 'unknown' && reason?.kind !== 'vacuous' ? undefined : verdict === 'invalid';
  }
}
