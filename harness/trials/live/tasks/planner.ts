/** Writes into the log which trials are possible, which of them are to be made, and in what order. */

import { isSuspectedTable, type Rulings } from '../../../../checkers/effects/index.ts';
import type { Secrets } from '../../../../core/secrets/index.ts';
import { defined } from '../../../../core/util/defined.ts';
import type { Learned } from '../../../learn/index.ts';
import {
  automaticRaces,
  type ExploreOptions,
  fillsBudget,
  isNamed,
  leftOutByName,
  type PlannedTrial,
  type Precaution,
  Ranking,
  raceInWords,
  type SampleGroup,
  type SeenSeam,
  type Selection,
  schedulesOf,
  seamName,
  select,
  trialsAt,
  whyNotNeeded,
  withPartsOfNames,
} from '../../../plan/index.ts';
import { withOneNameForScripts } from '../../../workloads/index.ts';
import type { Planned, Recheck } from '../../verdict/index.ts';
import type { AttemptContext } from '../attempt/index.ts';
import type { Recorder } from '../record/index.ts';

/** All single failures and races that the seams of a journey allow. */
export function trialsOf(
  { name, seams, race, repeatable, states, ofDecline, reads }: Learned,
  { instance: { nodesOf, system }, rulings, source }: AttemptContext,
): readonly PlannedTrial[] {
  const effects = states.at(-1) ?? [];
  const shared = effects.flatMap(({ is, table }) => (is === 'changed' ? table : []));
  if (race !== undefined) return schedulesOf(race, undefined, shared);
  const isBookkeeping = (object: string, { to }: SeenSeam): boolean =>
    [object, `${to}/${object}`].some(rulings.isIgnored) || (isSuspectedTable(object) && !rulings.isNamed(object));
  const ranking = new Ranking(seams, { repeatable, isBookkeeping });
  const trials = [
    ...trialsAt(name, seams, nodesOf, { ranking }),
    ...automaticRaces(
      {
        name,
        seams,
        effects,
        isBookkeeping,
        polls: system.settler.activity.background.polls,
        writingReads: reads?.writing ?? [],
      },
      nodesOf,
      ranking,
      source.checksEverything,
    ),
  ];
  if (ofDecline === undefined) return trials;
  // The rest is as in the plain journey. And the serial orders of a race would end before the second payment.
  return trials.filter(
    ({ failures, planned, schedule }) =>
      !schedule && !planned[0]?.kind.isUnaimed && failures.every(({ seam }) => ofDecline.includes(seamName(seam))),
  );
}

type PlannerOptions = ExploreOptions & { readonly secrets?: Secrets; readonly rechecking?: Recheck | undefined };

export class Planner {
  /** All that are possible, by name. */
  readonly planned = new Map<string, PlannedTrial>();
  /** A journey could not be learned, and a doubt says so. */
  lacksJourney = false;
  precautions: readonly Precaution[] = [];
  /** It is chosen as if there were no `--only`. */
  isBesidesOnly: (trial: PlannedTrial) => boolean = () => false;
  /** See `Planned`. */
  spareUntilMs: number | undefined;
  expectedMsOf: (trial: PlannedTrial) => number = () => 0;
  /** See `Planned`. */
  sortOf: (trial: PlannedTrial) => Planned['sort'] = () => undefined;
  groupOf: (trial: PlannedTrial) => Planned['group'] = () => undefined;
  readonly #groups = new Map<SampleGroup, number>();
  readonly #recorder: Recorder;
  readonly #options: PlannerOptions;
  readonly #rulings: Rulings;

  constructor(recorder: Recorder, options: PlannerOptions, rulings: Rulings) {
    this.#rulings = rulings;
    this.#recorder = recorder;
    this.#options = options;
  }

  /** A trial has the name that reports show, because `--only`, `--resume` and shards find it by that. */
  #masked<Names>(names: Names): Names {
    return this.#options.secrets?.storedValues(names) ?? names;
  }

  #choice(...unplanned: readonly Pick<PlannedTrial, 'name' | 'alias'>[]): ExploreOptions {
    const { only, skip, rechecking } = this.#options;
    const origin = rechecking && ({ onlyComesFrom: '--recheck' } as const);
    return withPartsOfNames({ ...this.#options, ...origin, ...this.#masked({ only, skip }) }, [
      ...unplanned,
      ...this.planned.values(),
    ]);
  }

  /** Would the flags let it be made, in any shard, if it were planned? */
  readonly isChosen = (trial: PlannedTrial): boolean => {
    const named = { ...trial, name: this.#masked(trial.name) };
    return select(named, { ...this.#choice(named), shard: undefined }, []).isRequired;
  };

  /** Do the flags leave it in, in some shard? */
  readonly isLeftIn = (trial: Pick<PlannedTrial, 'name' | 'alias'>): boolean => {
    const named = { ...trial, name: this.#masked(trial.name) };
    return leftOutByName(named, { ...this.#choice(named), shard: undefined }) === undefined;
  };

  /** `isUrgent`: these go before the others of their round. Returns their names. */
  add(trials: readonly PlannedTrial[], isUrgent?: (trial: PlannedTrial) => boolean): readonly string[] {
    const named = trials
      .map(({ group, ...given }): PlannedTrial => {
        const trial = { ...given, ...this.#masked(defined({ name: given.name, alias: given.alias })) };
        // No neighbour stands for what has changed.
        return group === undefined || isUrgent?.(trial) ? trial : { ...trial, group };
      })
      .filter(({ name }) => !this.planned.has(name));
    for (const trial of named) this.planned.set(trial.name, trial);
    const options = this.#choice();
    // What must come first of all stays there.
    const urgent = named.filter((trial) => trial.rank < 0 || (trial.tier === 'reduced' && isUrgent?.(trial)));
    const plans = [...new Set([...urgent, ...named])].flatMap((trial) => {
      const isWidened = this.isBesidesOnly(trial) && !options.only.includes(trial.name);
      const selection = select(trial, isWidened ? { ...options, only: [] } : options, this.precautions);
      if (selection.why !== undefined) this.#tellOfPrecautions(trial, select(trial, options, []));
      if (trial.failures.length > 1 && selection.why !== undefined) return [];
      const plan = this.#planOf(trial, selection, options);
      return plan.sort && isUrgent?.(trial) ? { ...plan, isUrgent: true as const } : plan;
    });
    if (plans.length > 0) this.#recorder.add({ is: 'planned', trials: plans });
    return urgent.flatMap((trial) => (isUrgent?.(trial) ? trial.name : []));
  }

  /** The user hears of a precaution only if it leaves out a trial that would be made otherwise. */
  #tellOfPrecautions({ planned }: PlannedTrial, otherwise: Selection): void {
    for (const { covers, notice, question } of otherwise.why === undefined ? this.precautions : [])
      for (const failure of planned.filter(covers)) {
        const asked = otherwise.isRequired ? question(failure) : undefined;
        if (asked === undefined) this.#recorder.notice(notice(failure));
        else if (!this.#rulings.isIgnored(asked.name)) this.#recorder.ask([asked]);
      }
  }

  #planOf(trial: PlannedTrial, selection: Selection, options: ExploreOptions): Planned {
    const { name, alias, journey, failures, isOptional, isOfChange, tier, group, schedule } = trial;
    const isReduced = tier === 'reduced' || tier === 'untouched';
    const { only } = options;
    const seam = trial.planned[0]?.seam;
    const isAskedFor = only.map(withOneNameForScripts).some((pattern) => pattern === name || pattern === alias);
    const isSampled = group !== undefined && selection.why === undefined && !isAskedFor;
    if (isSampled && !this.#groups.has(group)) this.#groups.set(group, this.#groups.size);
    const unmade = { status: 'skipped', endings: [], tries: 0, reached: 0 } as const;
    const isChosen = selection.why === undefined;
    const ifUnmade = isChosen && !selection.isRequired && !isAskedFor ? whyNotNeeded(trial, options) : undefined;
    const marks = {
      ...(isChosen && (selection.isRequired || isReduced) && failures.length === 1 && { isPlanned: true as const }),
      ...((isChosen || selection.leftOutBy === 'shard') && isOfChange && { isOfChange }),
    };
    return {
      trial: { name, ...defined({ alias, isOptional }), ...marks, journey, failures, ...selection, ...unmade },
      ...defined({ ifUnmade, untilMs: ifUnmade && this.spareUntilMs }),
      isReduced,
      ...(isChosen && { expectedMs: Math.round(this.expectedMsOf(trial)) }),
      ...(isSampled && { sample: { ...group, group: this.#groups.get(group) ?? 0, position: seam?.atMs ?? 0 } }),
      ...(isSampled && fillsBudget(options) && { fillsBudget: true }),
      ...defined({
        race: schedule && raceInWords(schedule.race),
        doubt: seam?.doubt,
        group: this.groupOf(trial),
        sort: this.sortOf(trial),
        secondNode: trial.secondNode,
      }),
    };
  }

  /** A text that matches nothing would let a test pass that tries nothing. `isLast`: no pairs are to come. */
  remarkOnChoice(isLast: boolean): void {
    // After a fix, the trials of a finding may rightly be gone.
    if (this.lacksJourney || this.#options.rechecking !== undefined) return;
    const { only, skip } = this.#choice();
    const given = this.#masked({ only: this.#options.only, skip: this.#options.skip });
    const isIdle = (pattern: string): boolean =>
      (isLast || (!fillsBudget(this.#options) && !pattern.includes(' + '))) &&
      ![...this.planned.values()].some((trial) => isNamed(trial, pattern));
    for (const pattern of given.only.filter((_, at) => isIdle(only[at] ?? '')))
      this.#recorder.doubtAtOnce(`no trial name contains "${pattern}"; the request may have another name now`);
    for (const pattern of given.skip.filter((text, at) => isLast && text !== 'race' && isIdle(skip[at] ?? '')))
      this.#recorder.notice(`--skip "${pattern}" matches no trial`);
  }
}
