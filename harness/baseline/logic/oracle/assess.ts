/**
 * From what an attempt has seen to its finding. A run does this at each look, and `rejudge.ts` does it again from the
 * stored run once the accept file has changed.
 */
import { breaksPromise, ignoreKeyOf } from '../../../../core/evidence/exploration.ts';
import {
  type Effect,
  type Form,
  type IsLeftOut,
  isAmong,
  isNewRecord,
  leavingOut,
  minus,
  stepInWords,
} from '../model/index.ts';
import { countsTries, holdsRetries, type Rulings, suspectsIn } from '../policy/index.ts';
import { assessRace } from './assess-race.ts';
import { hasUsualStatuses, readBodies, withRefusedEffects } from './bodies.ts';
import { type Baseline, type Comparison, compare, type Differences } from './compare.ts';
import { compensationIn } from './compensation.ts';
import { danglingIn } from './dangling.ts';
import { logsOfDeliveries } from './delivery-logs.ts';
import type { FailureFacts, SecondTry } from './facts.ts';
import { type Assessment, type Finding, findingOf, mayTryAgain, type Observation } from './finding.ts';
import { withTiedSteps } from './going-on.ts';
import { judge } from './judge.ts';
import { formsOn, pathWithout } from './path.ts';
import { raisedBy } from './raise.ts';
import { type OddRead, oddReadsIn } from './read-back.ts';
import { courseOf, hasMovedMoney, secondAnswerIn } from './second-try.ts';
import { lacking } from './summary.ts';
import { Tolerance } from './tolerance.ts';

const distanceOf = ({ differences: { missing, extra } }: Comparison): number => missing.length + extra.length;

/** A comparison of everything, and one without the `names` of suspected bookkeeping, which the rules are given. */
interface Weighed extends Pick<Assessment, 'suspects'> {
  readonly whole: Comparison;
  readonly judged: Comparison;
  readonly facts: FailureFacts;
  readonly names: readonly string[];
}

export class Oracle {
  readonly #baselines: ReadonlyMap<string, Baseline>;
  readonly #rulings: Rulings;
  readonly #tolerance: Tolerance | undefined;
  /** The tables in which a step of some journey leaves a change. */
  readonly #usual: ReadonlySet<string>;
  /** By journey and by what is left out. */
  readonly #reduced = new Map<string, Baseline>();

  /** `baselines`: by journey. */
  constructor(baselines: ReadonlyMap<string, Baseline>, rulings: Rulings, tolerance?: Tolerance) {
    this.#rulings = rulings;
    this.#tolerance = tolerance;
    this.#baselines = new Map([...baselines].map(([name, one]) => [name, baselineWithout(one, rulings.isIgnored)]));
    this.#usual = new Set([...baselines.values()].flatMap(({ states }) => states.flat().map(({ table }) => table)));
  }

  /** What an entry of the accept file names is compared, whatever its name suggests. */
  suspectsIn(effects: readonly Effect[]): readonly string[] {
    return suspectsIn(effects).filter((name) => !this.#rulings.isNamed(name));
  }

  withoutSuspects(effects: readonly Effect[]): readonly Effect[] {
    const names = this.suspectsIn(effects);
    return leavingOut(effects, (name) => names.includes(name));
  }

  /** An ending that differs only in what a policy allows is accepted. Any other is named after the rest. */
  assess(given: Observation): Assessment {
    const strict = this.#assess(given);
    if (strict.finding === undefined || strict.finding.ruling !== undefined || !this.#rulings.hasPolicies)
      return strict;
    const tolerance = new Tolerance(this.#rulings);
    const rest = new Oracle(this.#baselines, this.#rulings, tolerance).#assess(given);
    if (tolerance.reasons.size === 0) return strict;
    if (rest.finding !== undefined) return rest;
    const ruling = { is: 'accepted', because: [...tolerance.reasons].join('; '), isByPolicy: true } as const;
    return { ...rest, finding: { ...strict.finding, ruling } };
  }

  #logsOf(seen: Observation): readonly string[] {
    const usual = this.#baselines.get(seen.journey)?.states.at(-1) ?? [];
    return logsOfDeliveries(seen, usual).filter((name) => !this.#rulings.isNamed(name));
  }

  #assess(given: Observation): Assessment {
    const suspectsOfRace = (all: readonly Effect[]): readonly string[] => [
      ...this.suspectsIn(all),
      ...this.#logsOf(given),
    ];
    if (given.race !== undefined) return assessRace(given, given.race, this.#rulings, suspectsOfRace, this.#tolerance);
    const seen = { ...given, effects: leavingOut(given.effects, this.#rulings.isIgnored) };
    const first = this.#assessAnswers(seen);
    return seen.secondTry && mayTryAgain(seen, first) ? this.#assessSecondTry(seen, seen.secondTry, first) : first;
  }

  #assessAnswers(seen: Observation): Assessment {
    const baseline = this.#baselines.get(seen.journey) as Baseline;
    const byStatus = withTiedSteps(seen.steps, baseline);
    const { steps, otherBody } = readBodies(byStatus, baseline.steps, seen.failedTest !== undefined);
    const test = hasUsualStatuses(steps, baseline.steps) ? seen.failedTest : undefined;
    if (steps.some((step, at) => step !== byStatus[at])) {
      // An entry with `told: success` rules on the status, whatever the body says.
      const ruled = this.#assessFailure({ ...seen, steps: byStatus });
      if (ruled.finding?.ruling !== undefined) return ruled;
    }
    const { finding, ...rest } = this.#assessFailure({ ...seen, steps }, { test, body: otherBody });
    if (finding === undefined) return { ...rest, finding };
    const failure = test === undefined || breaksPromise(finding) ? '' : `; the test failed: ${test}`;
    return { ...rest, finding: { ...finding, seen, summary: finding.summary + failure } };
  }

  #assessFailure(seen: Observation, objections?: FailureFacts['objections']): Assessment {
    const { whole, judged, facts, names, suspects } = this.#factsOf(seen);
    const judgeWith = (oddReads: readonly OddRead[], shown: Comparison): Finding | undefined => {
      const judgement = judge({ ...facts, oddReads }, this.#rulings.isOverruled);
      return judgement && findingOf(seen, shown, judgement, this.#rulings);
    };
    const oddReads = oddReadsIn(seen, judged, this.#baselineOf(seen.journey, names).states, this.#rulings);
    const hasRetryRow = facts.isRetrying === true && whole.differences.extra.some(isNewRecord);
    // After a refund, a read is right to show the state before the purchase.
    const isTakenBack = oddReads.length > 0 && compensationIn(facts).some(({ kind }) => kind === 'call');
    const raised = raisedBy(
      oddReads,
      judged,
      judgeWith([], withRefusedEffects(judged)),
      hasRetryRow || isTakenBack,
      judgeWith,
    );
    // They come last, because a read that differs says more than the test that has failed on it.
    const objected =
      raised === undefined ? objections && judge({ ...facts, objections }, this.#rulings.isOverruled) : undefined;
    const finding = objected === undefined ? raised : findingOf(seen, judged, objected, this.#rulings);
    return { compared: judged.compared, finding, oddReads, suspects };
  }

  #factsOf(seen: Observation): Weighed {
    const whole = this.#compare(seen, []);
    const { states, path } = this.#baselines.get(seen.journey) as Baseline;
    const ofReads = (seen.changedByReads ?? []).filter(
      (name) => !this.#rulings.isNamed(name) && !this.#rulings.isIgnored(name),
    );
    const suspected =
      distanceOf(whole) === 0
        ? []
        : [...this.suspectsIn([...seen.effects, ...states.flat()]), ...ofReads, ...this.#logsOf(seen)];
    // A table whose rows point at objects has records, also if it is called `versions`.
    const pointing = danglingIn(whole.differences).map(({ table }) => table);
    // One question about a table covers its columns.
    const isOfLog = (name: string): boolean => this.#logsOf(seen).some((table) => name.startsWith(`${table}.`));
    const names = suspected.filter((name) => !pointing.includes(name) && !isOfLog(name));
    const judged = names.length === 0 ? whole : this.#compare(seen, names);
    const { compared, differences } = judged;
    // The path lacks the rows of the steps that only prepare.
    const forms = [...formsOn(path), ...states.flat()];
    const mayRetry = this.#isRetrying(seen.effects, whole.differences, differences, forms, names);
    const facts = { ...seen, ...compared, ...differences, isRetrying: mayRetry, race: undefined };
    const others = (name: string): readonly string[] => names.filter((other) => other !== name);
    const isWider = distanceOf(whole) !== distanceOf(judged);
    const differing = names.filter(
      (name) =>
        hasUnusualValue(name, whole.differences) ||
        (isWider && distanceOf(this.#compare(seen, others(name))) > distanceOf(judged)),
    );
    return { whole, judged, facts, names, suspects: isWider && differing.length === 0 ? names : differing };
  }

  /** It may complete half-done work, or show a broken promise. Anything else leaves the first finding as it is. */
  #assessSecondTry(seen: Observation, secondTry: SecondTry, first: Assessment): Assessment {
    const { steps: usual, states, path } = this.#baselines.get(seen.journey) as Baseline;
    const { at, told } = secondTry;
    const untilStep = { steps: usual.slice(0, at + 1), states: states.slice(0, at + 2), path };
    const oracle = new Oracle(new Map([[seen.journey, untilStep]]), this.#rulings, this.#tolerance);
    const effects = leavingOut(secondTry.effects, this.#rulings.isIgnored);
    const { judged, facts, suspects } = oracle.#factsOf({ ...seen, steps: untilStep.steps, effects });
    const since = (state: readonly Effect[] = []): readonly Effect[] =>
      minus(this.withoutSuspects(state), this.withoutSuspects(states[at] ?? []));
    const hasExpiringKey = minus(seen.effects, states[at] ?? []).some(
      ({ kind, is }) => kind === 'cache' && is === 'added',
    );
    // To delete a row of an earlier step leaves no effect.
    const gone = lacking({
      missing: minus(this.withoutSuspects(states[at] ?? []), this.withoutSuspects(seen.effects)),
      extra: since(seen.effects),
    });
    const again = {
      ...secondTry,
      made: since(states[at + 1]),
      left: [...since(seen.effects), ...gone],
      hasExpiringKey,
    };
    const course = courseOf(facts, again);
    const judgement = judge({ ...facts, again }, this.#rulings.isOverruled);
    const steps = [...first.compared.steps, `second try: ${stepInWords(told)}`];
    // An excuse leaves it to review. A key that has been left is a question already.
    if (
      judgement &&
      (breaksPromise(judgement) || (first.finding === undefined && !(course.lacksRow && hasExpiringKey)))
    ) {
      const compared = { ...judged.compared, told: first.compared.told, steps };
      const differences = { ...judged.differences, sinceOddStep: again.left };
      return { ...first, course, finding: findingOf(seen, { compared, differences }, judgement, this.#rulings) };
    }
    const isInStores = first.compared.with.length + first.compared.without.length > 0;
    if (first.finding === undefined || !isInStores) return { ...first, course };
    if (course.isComplete && seen.unanswered === undefined && !hasMovedMoney(seen.effects, again))
      return { ...first, course, finding: undefined, suspects: [...new Set([...first.suspects, ...suspects])] };
    const summary = `${first.finding.summary}; ${course.isComplete ? 'only a second try completes it' : secondAnswerIn(again)}`;
    const excuses = first.finding.excuses ?? judgement?.excuses;
    return { ...first, course, finding: { ...first.finding, steps, summary, ...(excuses && { excuses }) } };
  }

  /** Does something show that work which is missing will be tried again? `suspects`: what `judged` leaves out. */
  #isRetrying(
    effects: readonly Effect[],
    whole: Differences,
    judged: Differences,
    forms: readonly Form[],
    suspects: readonly string[],
  ): boolean {
    if (whole.extra.some(({ table, is }) => is === 'added' && holdsRetries(table))) return true;
    // Without its count of tries, a job that waits for the next one looks as if it had never begun.
    const isUncounted = (effect: Effect): boolean =>
      this.#rulings.ignored.some((key) =>
        [effect.table, ignoreKeyOf(effect.table)].some(
          (head) => key.startsWith(`${head}.`) && countsTries(key.slice(head.length)),
        ),
      ) && judged.path.some(({ forms }) => forms.length > 1 && isAmong(effect, forms.slice(0, 1)));
    return (
      judged.extra.length > 0 && (judged.extra.some(isUncounted) || hasCountedTry(effects, judged, forms, suspects))
    );
  }

  #baselineOf(journey: string, leftOut: readonly string[]): Baseline {
    const isLeftOut = (name: string): boolean => leftOut.includes(name);
    const key = [journey, ...leftOut].join(' ');
    const baseline = this.#reduced.get(key) ?? baselineWithout(this.#baselines.get(journey) as Baseline, isLeftOut);
    this.#reduced.set(key, baseline);
    return baseline;
  }

  #compare({ journey, steps, effects, durations = [] }: Observation, names: readonly string[]): Comparison {
    const leftOut = [...names, ...durations];
    const kept = leftOut.length === 0 ? effects : leavingOut(effects, (name) => leftOut.includes(name));
    return compare(steps, kept, this.#baselineOf(journey, leftOut), {
      isWritten: (table) => this.#usual.has(table),
      isNamed: this.#rulings.isNamed,
      tolerance: this.#tolerance,
    });
  }
}

const baselineWithout = ({ steps, states, path }: Baseline, isLeftOut: IsLeftOut): Baseline => ({
  steps,
  states: states.map((state) => leavingOut(state, isLeftOut)),
  path: pathWithout(path, isLeftOut),
});

/** In a row that differs in other columns too, a suspected one adds nothing to the distance. */
function hasUnusualValue(name: string, { unfamiliar, missing, path }: Differences): boolean {
  return unfamiliar.some(({ table, cells }) => {
    const column = name.startsWith(`${table}.`) ? name.slice(table.length + 1) : '';
    const usual = [...missing, ...formsOn(path)].filter((form) => form.table === table && form.cells.size > 0);
    return usual.length > 0 && usual.every((form) => form.cells.get(column) !== cells.get(column));
  });
}

/** A row that is still on its way has counted a try, or noted an error, in a way that no fault-free form has. */
function hasCountedTry(
  effects: readonly Effect[],
  { extra, unfamiliar }: Differences,
  forms: readonly Form[],
  suspects: readonly string[],
): boolean {
  const isNoise = (name: string): boolean => suspects.includes(name) && !countsTries(name.slice(name.indexOf('.')));
  const usual = leavingOut(forms, isNoise);
  const familiar = extra.filter((one) => !unfamiliar.includes(one));
  const unusual = leavingOut(effects, isNoise).filter((effect) => !isAmong(effect, usual));
  return leavingOut(unusual, (name) => suspects.includes(name)).some((rest) => isAmong(rest, familiar));
}
