/** Tells from one look to the next whether any work has advanced. The traffic may not show that, or show too much. */
import {
  type Effect,
  formsOn,
  isRecord,
  leavingOut,
  lineOf,
  suspectsIn,
} from '../../../../../checkers/effects/index.ts';
import type { Learned } from '../../../../learn/index.ts';
import type { CrowdLook } from './judge.ts';

/** Beyond the states of its path, for those that only failures have. */
const spareSteps = 10;

/** A job that only goes round its queues, or counts its attempts, comes no further. One that is done has a `topic`. */
function workIn(effects: readonly Effect[]): readonly string[] {
  const suspects = suspectsIn(effects);
  const work = effects.filter((one) => isRecord(one) || one.kind === 'topic');
  return leavingOut(work, (name) => suspects.includes(name)).map(lineOf);
}

const works = new WeakMap<readonly Effect[], readonly string[]>();

function workOf(effects: readonly Effect[]): readonly string[] {
  const work = works.get(effects) ?? workIn(effects);
  works.set(effects, work);
  return work;
}

export class Advance {
  /** The states of each customer, and of the sums. A retry loop may add rows for ever, so they are limited. */
  readonly #seen = new Map<string, Set<string>>();
  readonly #stepsMax: number;

  constructor(journeys: readonly Learned[]) {
    this.#stepsMax = spareSteps + Math.max(...journeys.map(({ path }) => formsOn(path).length));
  }

  isSeenIn({ observed, customers }: CrowdLook): boolean {
    const keys = customers.map(({ customer }) => customer.key);
    const own = keys.filter((key) => this.#hasMoved(key, workOf(observed.effectsOf(key)), this.#stepsMax));
    const shared = [
      ...observed.totals,
      ...workIn(observed.strays.filter(({ is }) => is === 'added')),
      observed.strays.length,
    ].map(String);
    return this.#hasMoved('', shared, this.#stepsMax + 2 * customers.length) || own.length > 0;
  }

  #hasMoved(key: string, lines: readonly string[], stepsMax: number): boolean {
    const state = lines.toSorted().join('\n');
    const states = this.#seen.get(key) ?? new Set([state]);
    const isNew = !states.has(state);
    this.#seen.set(key, states.add(state));
    return isNew && states.size <= stepsMax;
  }
}
