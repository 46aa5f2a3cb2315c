/**
 * From what an attempt has seen to its finding. A run does this at each look, and `rejudge.ts` does it again from the
 * stored run once the accept file has changed.
 */

import assert from 'node:assert';
import { breaksPromise, type ExploredJourney } from '../../../core/evidence/exploration.ts';
import { type Effect, isNewRecord, leavingOut, type RowRole, tablesOf } from '../model/index.ts';
import type { Rulings } from '../policy/index.ts';
import { classify, roleOf, suspectsIn, type WithRoles } from '../roles/index.ts';
import { withAbandonedSteps } from './abandoned.ts';
import { assessRace, type RaceStandard } from './assess-race.ts';
import { assessSecondTry } from './assess-second-try.ts';
import { hasUsualStatuses, readBodies, withRefusedEffects } from './bodies.ts';
import type { Baseline, Comparison } from './compare.ts';
import { compensationIn } from './compensation.ts';
import type { FailureFacts } from './facts.ts';
import { type Assessment, findingOf, type JudgedEnding, mayTryAgain, type Observation } from './finding.ts';
import { withTiedSteps } from './going-on.ts';
import { judge } from './judge.ts';
import { tablesIn } from './learned-tables.ts';
import { raisedBy } from './raise.ts';
import { oddReadsIn } from './read-back.ts';
import { withoutRepeats } from './repeats.ts';
import { Tolerance } from './tolerance.ts';
import { underLoad } from './under-load.ts';
import { baselineWithout, type Standard, weigh, withoutSuspects } from './weigh.ts';

export class Oracle {
  readonly #baselines: ReadonlyMap<string, Baseline>;
  readonly #roles: ReadonlyMap<string, WithRoles>;
  readonly #rulings: Rulings;
  readonly #written: Standard['written'];

  /** `baselines`: by journey. */
  constructor(baselines: ReadonlyMap<string, Baseline>, rulings: Rulings) {
    this.#rulings = rulings;
    const compared = [...baselines].map(([name, one]) => [name, baselineWithout(one, rulings.isIgnored)] as const);
    this.#roles = new Map(compared.map(([name, one]) => [name, classify(one, rulings)]));
    this.#baselines = new Map(compared.map(([name, one]) => [name, baselineWith(this.#rolesOf(name), one)]));
    this.#written = tablesOf([...baselines.values()].flatMap(({ states }) => states.flat()));
  }

  /** A race needs no baseline of its journey. */
  #rolesOf(journey: string): WithRoles {
    return this.#roles.get(journey) ?? classify({ states: [], path: [] }, this.#rulings);
  }

  /** Adds its tables, with the roles by which this oracle judges them. */
  withTables(journey: ExploredJourney): ExploredJourney {
    const baseline = this.#baselines.get(journey.name);
    return baseline === undefined ? journey : { ...journey, tables: tablesIn(baseline) };
  }

  roleOf(journey: string, row: Effect): RowRole {
    return roleOf(this.#rolesOf(journey)([row])[0] ?? row);
  }

  /** What an entry of the accept file names is compared, whatever its name suggests. */
  suspectsIn(effects: readonly Effect[]): readonly string[] {
    return suspectsIn(effects).filter((name) => !this.#rulings.isNamed(name));
  }

  /** `bookkeeping`: what the run has shown to be that, whatever its name. */
  withoutSuspects(effects: readonly Effect[], bookkeeping: readonly string[] = []): readonly Effect[] {
    const isLeftOut = (name: string): boolean => bookkeeping.includes(name) && !this.#rulings.isNamed(name);
    return withoutSuspects(leavingOut(effects, isLeftOut), this.#rulings);
  }

  assess(given: Observation): Assessment {
    const whole = this.#baselines.get(given.journey);
    const seen = observationWith(this.#rolesOf(given.journey), withoutRepeats(given, whole));
    const { judgedBy, bookkeeping = [] } = seen;
    // The accept file may have ruled on it since.
    const isLeftOut = (name: string): boolean => bookkeeping.includes(name) && !this.#rulings.isNamed(name);
    const baseline = whole && bookkeeping.length > 0 ? baselineWithout(whole, isLeftOut) : whole;
    const assessed = this.#assess(seen, baseline, (name) => isLeftOut(name) || this.#rulings.isIgnored(name));
    return judgedBy === undefined || baseline === undefined ? assessed : underLoad(assessed, seen, baseline);
  }

  /** An ending that differs only in what a policy allows is accepted. Any other is named after the rest. */
  #assess(given: Observation, baseline: Baseline | undefined, isLeftOut: (name: string) => boolean): Assessment {
    const rulings = this.#rulings;
    const overwritten = given.overwritten?.filter((name) => !isLeftOut(name));
    const seen = {
      ...given,
      effects: leavingOut(given.effects, isLeftOut),
      ...(overwritten && { overwritten }),
    };
    const standard = { baseline, rulings, written: this.#written };
    const strict = assessAttempt(seen, standard);
    if (strict.finding === undefined || strict.finding.ruling !== undefined || !rulings.hasPolicies) return strict;
    const tolerance = new Tolerance(rulings);
    const rest = assessAttempt(seen, { ...standard, tolerance });
    if (tolerance.reasons.size === 0) return strict;
    if (rest.finding !== undefined) return rest;
    const ruling = { is: 'accepted', because: [...tolerance.reasons].join('; '), isByPolicy: true } as const;
    return { ...rest, finding: { ...strict.finding, ruling } };
  }
}

const baselineWith = (withRoles: WithRoles, { states, path, ...rest }: Baseline): Baseline => ({
  ...rest,
  states: states.map(withRoles),
  path: path.map((row) => ({ ...row, forms: withRoles(row.forms) })),
});

function observationWith(withRoles: WithRoles, { race, secondTry, ...seen }: Observation): Observation {
  const ofEffects = <One extends Pick<Observation, 'effects'>>(one: One): One => ({
    ...one,
    effects: withRoles(one.effects),
  });
  return {
    ...ofEffects(seen),
    ...(race && { race: { ...race, orders: race.orders.map(ofEffects) } }),
    ...(secondTry && { secondTry: ofEffects(secondTry) }),
  };
}

function assessAttempt(seen: Observation, given: RaceStandard): Assessment {
  if (seen.race !== undefined) return assessRace(seen, seen.race, given);
  const { baseline } = given;
  assert(baseline !== undefined, `the oracle has a baseline of ${seen.journey}`);
  const standard = { ...given, baseline };
  const first = assessFirstTry(seen, standard);
  return seen.secondTry && mayTryAgain(seen, first) ? assessSecondTry(seen, seen.secondTry, first, standard) : first;
}

/** Statuses and bodies show what the customer was told, and the state must fit that. */
function assessFirstTry(seen: Observation, standard: Standard): Assessment {
  const { baseline } = standard;
  const byStatus = withAbandonedSteps(withTiedSteps(seen.steps, baseline), seen.effects, baseline);
  const { steps, otherBody } = readBodies(byStatus, baseline.steps, seen.failedTest !== undefined);
  const test = hasUsualStatuses(steps, baseline.steps) ? seen.failedTest : undefined;
  if (steps.some((step, at) => step !== byStatus[at])) {
    // An entry with `told: success` rules on the status, whatever the body says.
    const ruled = assessState({ ...seen, steps: byStatus }, standard);
    if (ruled.finding?.ruling !== undefined) return ruled;
  }
  const { finding, ...rest } = assessState({ ...seen, steps }, standard, { test, body: otherBody });
  if (finding === undefined) return { ...rest, finding };
  const failure = test === undefined || breaksPromise(finding) ? '' : `; the test failed: ${test}`;
  return { ...rest, finding: { ...finding, seen, summary: finding.summary + failure } };
}

/** The stores, then the reads, then the objections: a read that differs says more than the test that fails on it. */
function assessState(seen: Observation, standard: Standard, objections?: FailureFacts['objections']): Assessment {
  const { baseline, rulings } = standard;
  const { whole, judged, facts, names, ...bookkeeping } = weigh(seen, standard);
  const judgeWith = (more: Partial<FailureFacts>, shown: Comparison): JudgedEnding | undefined => {
    const judgement = judge({ ...facts, ...more }, rulings.isOverruled);
    return judgement && findingOf(seen, shown, judgement, rulings);
  };
  const ofStores = judgeWith({}, withRefusedEffects(judged));
  const states = baseline.states.map((state) => leavingOut(state, (name) => names.includes(name)));
  const oddReads = oddReadsIn(seen, judged, states, rulings);
  const hasRetryRow = facts.isRetrying === true && whole.differences.extra.some(isNewRecord);
  // After a refund, a read is right to show the state before the purchase.
  const isTakenBack = oddReads.length > 0 && compensationIn(facts).some(({ kind }) => kind === 'call');
  const raised = raisedBy(oddReads, judged, ofStores, hasRetryRow || isTakenBack, judgeWith);
  const finding = raised ?? (objections && judgeWith({ objections }, judged));
  // Work that was undone explains what is missing, so only a surplus is a question.
  const hasSurplus = (name: string): boolean =>
    whole.differences.extra.some(({ table }) => `${name}.`.startsWith(`${table}.`));
  const isUndone = finding?.ruling?.isByPolicy === true;
  const suspects = bookkeeping.suspects.filter((name) => !isUndone || hasSurplus(name));
  return { compared: judged.compared, finding, oddReads, ...bookkeeping, suspects };
}
