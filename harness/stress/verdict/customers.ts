/** Asks the oracle about each customer: first by itself, and then with what the other customers have shown. */
import assert from 'node:assert';
import { breaksPromise } from '../../../core/evidence/exploration.ts';
import {
  areSameState,
  deviationsIn,
  type InCrowd,
  isOnlyTurnedAway,
  type JudgedEnding,
  leavingOut,
  loadObservation,
} from '../../baseline/index.ts';
import { type Assessed, deviationsOfControls, isHarm } from './assessed.ts';
import { victimsIn } from './outages.ts';
import type { LoadRecording, RecordedCustomer, Sighting } from './recording.ts';
import type { Standards } from './standards.ts';

interface OfSighting extends Pick<Assessed, 'ending' | 'suspects'>, Pick<Sighting, 'shares'> {
  /** The positions of the baseline's states that its own rows fit. Empty: none does. */
  readonly states: readonly number[];
  /** It was told of success, and its own rows are as expected. */
  readonly isComplete: boolean;
}

export interface AssessedCustomer extends Assessed, OfSighting {
  readonly customer: RecordedCustomer;
}

export function assessCustomers(recording: LoadRecording, standards: Standards): readonly AssessedCustomer[] {
  const victims = victimsIn(recording);
  const assessAt = (at: number, crowd: InCrowd): OfSighting => {
    const sighting = recording.sightings[at];
    assert(sighting, 'the recording has the sighting of each customer');
    return standards.once(sighting, JSON.stringify(crowd), () => assess(sighting, crowd, standards));
  };
  const assessOne = (customer: RecordedCustomer, crowd: InCrowd): AssessedCustomer => {
    const { journey, blame, sighting, beforeRestart } = customer;
    const last = { ...assessAt(sighting, crowd), journey, customer, blames: blame ? [blame] : [] };
    if (recording.checked.includes(journey)) return { ...last, ending: undefined, suspects: [] };
    if (victims.has(customer.key))
      return last.ending?.harmed?.is === 'doubled'
        ? last
        : { ...last, ending: undefined, suspects: [], isComplete: false, states: [] };
    if (last.ending !== undefined || beforeRestart === undefined) return last;
    return { ...last, ending: assessAt(beforeRestart, { ...crowd, isRepairedByRestart: true }).ending };
  };

  const alone = recording.customers.map((customer) => assessOne(customer, {}));
  const withoutFaults = deviationsOfControls(alone);
  const harmed = new Map(
    alone.filter(({ ending }) => isHarm(ending)).map((one) => [one.customer, deviationsIn(one.ending)]),
  );
  const { uncertain = [], ownerless = [] } = recording.crowd;
  // A row without an owner can explain a loss, but no second row with one.
  const common = {
    ...recording.crowd,
    withoutFaults,
    ownerless: ownerless.flatMap((table) => [`fewer ${table}`, `other ${table}`]),
  };
  return alone.map((one) =>
    harmed.has(one.customer)
      ? assessOne(one.customer, { ...common, swapped: swappedWith(one.customer, harmed, uncertain) })
      : one,
  );
}

/** The opposites of what the customers beside this one have. In an `uncertain` table, any customer counts. */
function swappedWith(
  { from, to }: RecordedCustomer,
  harmed: ReadonlyMap<RecordedCustomer, readonly string[]>,
  uncertain: readonly string[],
): readonly string[] {
  const opposites = new Set<string>();
  for (const [other, deviations] of harmed) {
    const wasBeside = other.from < to && from < other.to;
    if (!wasBeside && uncertain.length === 0) continue;
    for (const [how, table = ''] of deviations.map((one) => one.split(' ')))
      if (how !== 'other' && (wasBeside || uncertain.includes(table)))
        opposites.add(`${how === 'more' ? 'fewer' : 'more'} ${table}`);
  }
  return [...opposites].sort();
}

/** Of several possible answers, the one counts under which the ending is least bad. */
function assess(sighting: Sighting, crowd: InCrowd, standards: Standards): OfSighting {
  const stored = loadObservation(sighting);
  const effects = leavingOut(stored.effects, standards.isLeftOut);
  const seen = { ...stored, effects, crowd: { ...crowd, ...stored.crowd } };
  const baseline = standards.baselineOf(seen.journey, 'own');
  const isAllDone = effects.length > 0 && areSameState(baseline.done, effects);

  const all = [seen.steps, ...sighting.otherAnswers].map((steps) => {
    const { finding, suspects, compared } = standards.own.assess({ ...seen, steps });
    const isComplete = compared.told === 'success' && (finding === undefined || !hasRows(finding));
    if (finding === undefined || isOnlyTurnedAway(finding, isAllDone))
      return { ending: undefined, suspects, isComplete };
    // An entry that an exploration has written also lists the shared effects that are missing.
    const ruling = finding.ruling ?? standards.whole.assess(finding.seen).finding?.ruling;
    return { ending: { ...finding, ...(ruling && { ruling }) }, suspects, isComplete };
  });
  const gravityOf = ({ ending }: (typeof all)[number]): number =>
    ending === undefined
      ? 0
      : ending.ruling?.is === 'accepted'
        ? 1
        : 2 + Number(isHarm(ending)) + Number(breaksPromise(ending));
  return {
    ...all.reduce((best, one) => (gravityOf(one) < gravityOf(best) ? one : best)),
    states: baseline.states.flatMap((state, at) => (areSameState(state, effects) ? at : [])),
    shares: sighting.shares,
  };
}

const hasRows = (ending: JudgedEnding): boolean => ending.with.length + ending.without.length > 0;
