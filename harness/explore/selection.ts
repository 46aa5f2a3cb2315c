/** Which of the possible trials are made, and which of them a `valid` needs. */
import type { Trial } from '../../core/evidence/exploration.ts';
import { beginsLike } from '../../nemesis/index.ts';
import { digestOf } from './endings/masks.ts';
import type { ExploreOptions } from './options.ts';
import type { PlannedFailure, PlannedTrial } from './plan.ts';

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
}

/** A whole name means that trial alone, and not also its `#2`. Anything else may stand anywhere in a name. */
export function isNamed({ name, alias = name }: Names, pattern: string): boolean {
  const isWhole = /^[\w-]+: [\w-]+ \S+>\S+ .*[^*]$/.test(pattern);
  return [name, alias].some((one) => (isWhole ? one === pattern : beginsLike(one, `*${pattern}`)));
}

/** Is it this trial, or a pair that begins with it? */
const leadsTo = ({ name, alias = name }: Names, pattern: string): boolean =>
  [name, alias].some((one) => pattern === one || pattern.startsWith(`${one} + `));

/** A trial that `--only` names in full is made even if it is not reduced. */
export function select(trial: PlannedTrial, options: ExploreOptions, precautions: readonly Precaution[]): Selection {
  const { isReduced, planned } = trial;
  const isAskedFor = options.only.some((pattern) => leadsTo(trial, pattern));
  const isDue = isAskedFor || (isReduced && planned.length === 1);
  if (!isDue && options.budgetMs === undefined) return { isRequired: false, why: 'only with --budget' };
  const precaution = precautions.find(({ covers, isHarmless }) => !(isHarmless && isAskedFor) && planned.some(covers));
  const leftOut = precaution === undefined ? leftOutByName(trial, options) : byFlag(`without ${precaution.flag}`);
  return { ...leftOut, isRequired: isDue && leftOut === undefined };
}

/** A pair needs its first failure made, and goes to the shard of that. */
export function leftOutByName(trial: Names, { only, skip, shard, lane }: ExploreOptions): LeftOut | undefined {
  const { name } = trial;
  const hash = Number.parseInt(digestOf(name.split(' + ')[0] ?? name), 16);
  const isOfShard = shard === undefined || hash % shard.of === shard.index - 1;
  const isOfLane = lane === undefined || Math.floor(hash / (shard?.of ?? 1)) % lane.of === lane.index - 1;
  if (!isOfShard || !isOfLane) return { leftOutBy: 'shard', why: 'it belongs to another shard' };
  if (only.length > 0 && !only.some((pattern) => isNamed(trial, pattern) || leadsTo(trial, pattern)))
    return byFlag('by --only');
  return skip.some((pattern) => isNamed(trial, pattern)) ? byFlag('by --skip') : undefined;
}

const byFlag = (how: string): LeftOut => ({ leftOutBy: 'flag', why: `left out ${how}` });
