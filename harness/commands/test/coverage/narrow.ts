/** `--only`, `--skip` and `--shard`, and the words for a plan that is narrowed. */
import { digestOf } from '../../../../checkers/effects/index.ts';
import { membersOfAll, quoted, type ResolvedConfig } from '../../../config/index.ts';
import { killedBy } from '../../../learn/index.ts';
import { isNamed, withPartsOfNames } from '../../../plan/index.ts';
import { type Entry, isStep, omitted, type Step } from './entry.ts';

type Flags = Pick<ResolvedConfig, 'only' | 'skip' | 'shard' | 'changed'>;

/** The name of a nemesis means all its faults, such as `closed` of `lost-response`. */
function matcherOf(entries: readonly Entry[], given: string): (entry: Entry) => boolean {
  if (membersOfAll.includes(given)) return ({ nemesis }) => nemesis === given;
  const [pattern = given] = withPartsOfNames({ only: [given], skip: [] }, entries).only;
  return (entry) => isNamed(entry, pattern);
}

/** A fault at a compensation is planned only once its first fault has run. */
const leadsTo = (entry: Entry, pattern: string): boolean =>
  pattern.startsWith(`${(isStep(entry) && entry.trial?.name) || entry.name} + `);

const chooserOf = (entries: readonly Entry[], pattern: string): ((entry: Entry) => boolean) => {
  const matches = matcherOf(entries, pattern);
  return (entry) => matches(entry) || leadsTo(entry, pattern);
};

export function narrowed(entries: readonly Entry[], { only, skip = [], shard }: Flags): readonly Entry[] {
  const wanted = only?.map((pattern) => chooserOf(entries, pattern));
  const skipped = skip.map((pattern) => matcherOf(entries, pattern));
  return entries.map((entry) => {
    if (wanted?.some((matches) => matches(entry)) === false) return omitted(entry, 'left out', 'left out by --only');
    if (skipped.some((matches) => matches(entry))) return omitted(entry, 'left out', 'left out by --skip');
    if (!isStep(entry) || shard === undefined || shardOf(entry, shard.of) === shard.index) return entry;
    return { ...omitted(entry, 'left out', 'it belongs to another shard'), elsewhere: 'shard' };
  });
}

/**
 * The first has all loads, so that one report has their graph. Trials that may share a kill or a pause stay together.
 */
function shardOf({ trial, nemesis }: Step, count: number): number {
  const [first] = trial?.planned ?? [];
  if (trial === undefined || first === undefined) return 1;
  const node = nemesis === 'pause-leader' ? first.seam.from : killedBy(first);
  return 1 + (Number.parseInt(digestOf(node === undefined ? trial.name : `${nemesis} ${node}`), 16) % count);
}

/** A misspelt `--only` must not leave a smaller plan that passes. */
export function remarksOnPatterns(
  entries: readonly Entry[],
  flags: Flags,
): readonly { readonly text: string; readonly preventsValid: boolean }[] {
  const example = entries.find(isStep) ?? entries[0];
  const advice = example ? `names are like ${quoted(example.name)}, and coverage.json has all` : 'this run has no plan';
  return (['only', 'skip'] as const).flatMap((flag) =>
    (flags[flag] ?? [])
      .filter((pattern) => !entries.some(chooserOf(entries, pattern)))
      .map((pattern) => ({
        text: `--${flag} ${quoted(pattern)} matches no fault; ${advice}`,
        preventsValid: flag === 'only',
      })),
  );
}

/** The options that choose among seams, with the values that choose all. */
const choosing = {
  from: [''],
  to: [''],
  name: [''],
  key: [''],
  kind: ['', 'effect'],
  role: [''],
  targets: ['any'],
  how: ['in-turn', 'usual'],
};

/** Would a whole plan have a trial of this name and failure, if it were possible? */
export function isChosen(
  trial: Pick<Entry, 'name' | 'alias'>,
  failure: string,
  { isAll, nemeses, only = [], skip = [] }: Flags & Pick<ResolvedConfig, 'isAll' | 'nemeses'>,
): boolean {
  const nemesis = failure.startsWith('kill-') ? 'kill' : failure;
  const step = { ...trial, nemesis, seam: '', options: {} };
  return (
    isAll === true &&
    nemeses.some((one) => one.name === nemesis && scopeOf({ nemeses: [one] }).length === 0) &&
    narrowed([step], { skip, ...(only.length > 0 && { only }) }).some(isStep)
  );
}

export function scopeOf({
  nemeses,
  only = [],
  skip = [],
  shard,
  changed,
}: Flags & Pick<ResolvedConfig, 'nemeses'>): readonly string[] {
  const ofOptions = nemeses.flatMap(({ name, options }) => {
    const set = Object.entries(choosing).filter(([key, all]) => key in options && !all.includes(String(options[key])));
    return set.length > 0 && membersOfAll.includes(name)
      ? [name, ...set.map(([key]) => `${key}=${options[key]}`)].join(':')
      : [];
  });
  return [
    ...ofOptions,
    ...only.map((one) => `--only ${quoted(one)}`),
    ...skip.map((one) => `--skip ${quoted(one)}`),
    ...(changed === undefined ? [] : [`--changed ${quoted(changed)}`]),
    ...(shard === undefined ? [] : [`--shard ${shard.index}/${shard.of}`]),
  ];
}
