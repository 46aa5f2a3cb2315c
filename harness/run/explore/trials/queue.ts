/** Which trials are planned, which of them are to be made, and in what order. */
import type { Secrets } from '../../../../core/secrets/index.ts';
import {
  type ExploreOptions,
  isNamed,
  type PlannedTrial,
  type Precaution,
  select,
  withPartsOfNames,
} from '../../../explore/index.ts';
import type { Findings } from '../record/index.ts';

export class Queue {
  /** All that are possible, by name. */
  readonly planned = new Map<string, PlannedTrial>();
  precautions: readonly Precaution[] = [];
  readonly #waiting: PlannedTrial[] = [];
  /** With those that an earlier run has made. */
  readonly #chosen: PlannedTrial[] = [];
  readonly #findings: Findings;
  readonly #options: ExploreOptions & { readonly secrets?: Secrets };

  constructor(findings: Findings, options: ExploreOptions & { readonly secrets?: Secrets }) {
    this.#findings = findings;
    this.#options = options;
  }

  get length(): number {
    return this.#waiting.length;
  }

  /** A trial has the name that reports show, because `--only`, `--resume` and shards find it by that. */
  masked<Names>(names: Names): Names {
    return this.#options.secrets?.storedValues(names) ?? names;
  }

  get #choice(): ExploreOptions {
    const { only, skip } = this.#options;
    return withPartsOfNames({ ...this.#options, ...this.masked({ only, skip }) }, [...this.planned.values()]);
  }

  /** Would the flags let it be made, in any shard, if it were planned? */
  readonly isChosen = (trial: PlannedTrial): boolean => {
    const named = { ...trial, name: this.masked(trial.name) };
    const { only, skip } = this.#options;
    const options = { ...this.#options, ...this.masked({ only, skip }), shard: undefined };
    return select(named, withPartsOfNames(options, [named, ...this.planned.values()]), []).isRequired;
  };

  /** `isUrgent`: these go before the others of their round. Returns how many do. */
  add(trials: readonly PlannedTrial[], isUrgent?: (trial: PlannedTrial) => boolean): number {
    const named = trials.map(({ group, ...given }): PlannedTrial => {
      const trial = {
        ...given,
        name: this.masked(given.name),
        ...(given.alias && { alias: this.masked(given.alias) }),
      };
      // No neighbour stands for what has changed.
      return group === undefined || isUrgent?.(trial) ? trial : { ...trial, group };
    });
    for (const trial of named) this.planned.set(trial.name, trial);
    const options = this.#choice;
    // What must come first of all stays there.
    const urgent = named.filter((trial) => trial.rank < 0 || (trial.isReduced && isUrgent?.(trial)));
    for (const trial of new Set([...urgent, ...named])) {
      const selection = select(trial, options, this.precautions);
      if (selection.why === undefined) this.#chosen.push(trial);
      if (this.#findings.plan(trial, selection)) this.#waiting.push(trial);
      // The user hears of a precaution only if it leaves out a trial that would be made otherwise.
      else if (select(trial, options, []).why === undefined)
        for (const { covers, notice } of this.precautions)
          for (const failure of trial.planned.filter(covers)) this.#findings.notice(notice(failure));
    }
    return urgent.filter((trial) => this.#waiting.includes(trial) && isUrgent?.(trial)).length;
  }

  /** The next trial, with all that may be like it. Some of those may be made already. Empty: none is left. */
  take(): readonly PlannedTrial[] {
    const [next] = this.#waiting;
    const { budgetMs, only } = this.#choice;
    const isSampled = ({ group, name, alias = name }: PlannedTrial): boolean =>
      group !== undefined &&
      group === next?.group &&
      budgetMs === undefined &&
      !only.includes(name) &&
      !only.includes(alias);
    if (next === undefined) return [];
    const taken = isSampled(next) ? this.#chosen.filter(isSampled) : [next];
    this.#waiting.splice(0, this.length, ...this.#waiting.filter((trial) => !taken.includes(trial)));
    return taken.toSorted((a, b) => (a.planned[0]?.seam.atMs ?? 0) - (b.planned[0]?.seam.atMs ?? 0));
  }

  /** A text that matches nothing would let a test pass that tries nothing. `isLast`: no pairs are to come. */
  remarkOnChoice(isLast: boolean): void {
    const { only, skip, budgetMs } = this.#choice;
    const given = this.masked({ only: this.#options.only, skip: this.#options.skip });
    const isIdle = (pattern: string): boolean =>
      (isLast || (budgetMs === undefined && !pattern.includes(' + '))) &&
      ![...this.planned.values()].some((trial) => isNamed(trial, pattern));
    for (const pattern of given.only.filter((_, at) => isIdle(only[at] ?? '')))
      this.#findings.doubtAtOnce(`no trial is named like "${pattern}"; the request may have another name now`);
    for (const pattern of given.skip.filter((text, at) => isLast && text !== 'race' && isIdle(skip[at] ?? '')))
      this.#findings.notice(`--skip "${pattern}" matches no trial`);
  }
}
