/** Which of the possible trials are run, and which of them a `valid` needs. */

import { digestOf, withoutPart, withoutScripts } from '../../checkers/effects/index.ts';
import type { Question, Trial } from '../../core/evidence/exploration.ts';
import { beginsLike } from '../../nemesis/index.ts';
import { UsageError } from '../config/index.ts';
import { withOneNameForScripts } from '../workloads/index.ts';
import { failureKinds } from './failures.ts';
import type { ExploreOptions } from './options.ts';
import { namesJobTrial } from './periodic.ts';
import type { PlannedFailure, PlannedTrial } from './plan.ts';
import { raceKinds } from './races/plan.ts';

/** With a `why`, it is not made. */
export type Selection = Pick<Trial, 'isRequired' | 'why' | 'leftOutBy'>;
type Names = Pick<Trial, 'name' | 'alias'>;
type LeftOut = Required<Pick<Trial, 'why' | 'leftOutBy'>>;

/** Failures that are tried only with a flag. */
export interface Precaution {
  readonly flag: string;
  /** It only saves time, so a trial that `--only` names in full needs no flag. */
  readonly isHarmless?: true;
  covers(failure: PlannedFailure): boolean;
  /** Tells the user that this failure was left out. */
  notice(failure: PlannedFailure): string;
  /** Takes the place of the notice if `valid` would have needed that trial. `undefined`: others stand for it. */
  question(failure: PlannedFailure): Question | undefined;
}

const wholeName = /^[\w-]+: (?:[\w-]+|race .+ after) \S+>\S+ .*[^*]$/;
const ofRace = /^[\w-]+: race\b/;

export const isWholeName = (pattern: string): boolean => wholeName.test(pattern);

const namesOf = ({ name, alias = withoutScripts(name) }: Names): readonly string[] =>
  [name, alias, withoutPart(name), withoutPart(alias)].map(withOneNameForScripts);

/** A whole name means that trial alone, and not also its `#2`. Anything else may stand anywhere in a name. */
export function isNamed(trial: Names, pattern: string): boolean {
  // It would also stand in `INSERT traces`.
  if (pattern === 'race') return ofRace.test(trial.name);
  const isWhole = wholeName.test(pattern);
  const wanted = withOneNameForScripts(pattern);
  return namesOf(trial).some((one) => (isWhole ? one === wanted : beginsLike(one, `*${wanted}`)));
}

/**
 * What looks like a whole name, and is that of none of these trials, is a part: `COMMIT` of `COMMIT(INSERT orders)`.
 */
export function withPartsOfNames<Options extends Pick<ExploreOptions, 'only' | 'skip'>>(
  options: Options,
  trials: readonly Names[],
): Options {
  const widened = (pattern: string): string =>
    wholeName.test(pattern) && !trials.some((trial) => leadsTo(trial, pattern)) ? `${pattern}*` : pattern;
  return { ...options, only: options.only.map(widened), skip: options.skip.map(widened) };
}

/** Throws for a text of `--only` that no trial of these journeys can match, whatever their seams are. */
export function refuseImpossible(only: readonly string[], journeys: readonly string[]): void {
  const failures = [...failureKinds, ...raceKinds].map(({ name }) => name);
  for (const pattern of only) {
    const [, journey, failure] = /^([\w-]+): (?:([\w-]+) )?/.exec(pattern) ?? [];
    const refuse = (what: string, known: readonly string[]): UsageError =>
      new UsageError({
        code: 'invalid-value',
        happened: `--only ${JSON.stringify(pattern)} can match no trial, since there is no ${what}`,
        expected: `one of ${known.join(', ')}`,
      });
    if (journey !== undefined && !journeys.some((name) => name.endsWith(withoutPart(journey))))
      throw refuse(`journey ${journey}`, journeys);
    if (failure !== undefined && !failures.includes(failure)) throw refuse(`failure ${failure}`, failures);
  }
}

/** Is it this trial, or a pair that begins with it? */
const leadsTo = (trial: Names, pattern: string): boolean =>
  namesOf(trial).some((one) => `${withOneNameForScripts(pattern)} + `.startsWith(`${one} + `));

/** A gate's budget is only a limit. */
export const fillsBudget = ({ budgetMs, changed }: ExploreOptions): boolean =>
  budgetMs !== undefined && changed === undefined;

/** What is said of it if it isn't made. `undefined`: it is made whatever time that takes. */
export function whyNotNeeded({ tier }: PlannedTrial, options: ExploreOptions): LeftOut | undefined {
  if (tier === 'reduced') return undefined;
  if (tier === 'untouched') return { leftOutBy: 'change', why: 'not touched by the change' };
  if (tier === 'shared') return { leftOutBy: 'sample', why: 'an earlier test has this step, with the same lines' };
  return { leftOutBy: 'reduction', why: `only with ${fillsBudget(options) ? 'a larger ' : ''}--budget` };
}

/** A trial that `--only` names in full is made even if it is not reduced. */
export function select(trial: PlannedTrial, options: ExploreOptions, precautions: readonly Precaution[]): Selection {
  const { tier, isOptional, planned } = trial;
  const isAskedFor = options.only.some((pattern) => leadsTo(trial, pattern));
  const mayBeMade = isAskedFor || tier === 'reduced' || tier === 'untouched' || fillsBudget(options);
  if (!mayBeMade) return { isRequired: false, ...whyNotNeeded(trial, options) };
  const precaution = precautions.find(({ covers, isHarmless }) => !(isHarmless && isAskedFor) && planned.some(covers));
  const leftOut = precaution === undefined ? leftOutByName(trial, options) : byFlag(`without ${precaution.flag}`);
  return { ...leftOut, isRequired: (isAskedFor || (tier === 'reduced' && !isOptional)) && leftOut === undefined };
}

/**
 * A pair needs its first failure made, and goes to the shard of that. The schedules of a race share what is learned.
 */
export function leftOutByName(
  trial: Names,
  { only, skip, shard, onlyComesFrom = '--only' }: Pick<ExploreOptions, 'only' | 'skip' | 'shard' | 'onlyComesFrom'>,
): LeftOut | undefined {
  const { name } = trial;
  const hash = Number.parseInt(
    digestOf(name.replace(/(?<=^[\w-]+: race)(?: \S+ after .*|( .+?) after .*)/, '$1').split(' + ')[0] ?? name),
    16,
  );
  const isOfShard = shard === undefined || (namesJobTrial(name) ? 0 : hash % shard.of) === shard.index - 1;
  if (!isOfShard) return { leftOutBy: 'shard', why: 'it belongs to another shard' };
  if (only.length > 0 && !only.some((pattern) => isNamed(trial, pattern) || leadsTo(trial, pattern)))
    return byFlag(`by ${onlyComesFrom}`);
  return skip.some((pattern) => isNamed(trial, pattern)) ? byFlag('by --skip') : undefined;
}

const byFlag = (how: string): LeftOut => ({ leftOutBy: 'flag', why: `left out ${how}` });
