/** The explorer's oracle, with the baselines of a recording. */
import assert from 'node:assert';
import {
  type Assessment,
  type Baseline,
  type Effect,
  type Form,
  leavingOut,
  loadBaseline,
  type Observation,
  Oracle,
  type Rulings,
} from '../../baseline/index.ts';
import { groupOf } from '../../scheduler/index.ts';
import type { LoadRecording } from './recording.ts';

export class Standards {
  /** For all effects of a journey, and for those that a customer owns. */
  readonly whole: Oracle;
  readonly own: Oracle;
  readonly isLeftOut: (name: string) => boolean;
  readonly #baselines: Readonly<Record<'whole' | 'own', ReadonlyMap<string, Baseline>>>;
  readonly #results = new WeakMap<object, Map<string, unknown>>();

  constructor({ journeys, unowned, leftOut }: LoadRecording, rulings: Rulings) {
    this.isLeftOut = (name) => leftOut.includes(name) || rulings.isIgnored(name);
    const owned = <One extends Form>(forms: readonly One[]): readonly One[] =>
      leavingOut(
        forms.filter((form) => !unowned.includes(groupOf(form))),
        this.isLeftOut,
      );
    const narrowed = (baseline: Baseline): Baseline => ({
      ...baseline,
      states: baseline.states.map(owned),
      path: baseline.path.map((row) => ({ ...row, forms: owned(row.forms) })).filter(({ forms }) => forms.length > 0),
    });
    const whole = new Map(journeys.map((journey) => [journey.name, loadBaseline(journey)]));
    this.#baselines = { whole, own: new Map([...whole].map(([name, baseline]) => [name, narrowed(baseline)])) };
    this.whole = new Oracle(whole, rulings);
    this.own = new Oracle(this.#baselines.own, rulings);
  }

  once<Result>(subject: object, key: string, compute: () => Result): Result {
    const results = this.#results.get(subject) ?? new Map<string, unknown>();
    if (!results.has(key)) this.#results.set(subject, results.set(key, compute()));
    return results.get(key) as Result;
  }

  baselineOf(journey: string, part: 'whole' | 'own'): Baseline & { readonly done: readonly Effect[] } {
    const baseline = this.#baselines[part].get(journey);
    const done = baseline?.states.at(-1);
    assert(baseline && done, `the recording has the baseline of ${journey}`);
    return { ...baseline, done };
  }

  /** A customer who differs from those without faults only in this. */
  assessUsual(journey: string, but: Partial<Observation>): Assessment {
    const { steps, done } = this.baselineOf(journey, 'whole');
    return this.whole.assess({ journey, steps, effects: done, ...but });
  }
}
