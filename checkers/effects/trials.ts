/** What an exploration has tried, and what it still lacks. For a load, `efficacy` tells that from its coverage. */
import { type Exploration, hasNoFault, isCompensated } from '../../core/evidence/exploration.ts';
import { counted } from '../../core/util/counted.ts';

export const madeIn = ({ trials }: Exploration): number =>
  trials.filter((one) => one.status === 'made' && !hasNoFault(one)).length;

const partOf = ({ shards }: Exploration): string | undefined =>
  shards !== undefined && shards.made.length < shards.of
    ? `this is shard ${shards.made.join(', ')} of ${shards.of}`
    : undefined;

export function doubtsOnTrials(exploration: Exploration): readonly string[] {
  const undone = Map.groupBy(
    exploration.trials.filter(({ isRequired, status }) => isRequired && status !== 'made'),
    ({ status, why = '' }) => (status === 'skipped' ? `skipped: ${why}` : status),
  );
  return [
    ...(madeIn(exploration) > 0 ? doubtsOnChange(exploration) : []),
    ...[...undone].map(([why, some]) => `${counted`${some.length} trial[s] [was|were]`} ${why}`),
  ];
}

/** If nothing is in doubt. `undefined`: it has tested nothing. */
export function whatHeldIn(exploration: Exploration): string | undefined {
  const { trials, shards, endings } = exploration;
  const [made, part] = [madeIn(exploration), partOf(exploration)];
  // A shard speaks only for its own trials. That some shard has made one is asked when they are merged.
  if (made === 0)
    return part !== undefined && (shards?.byTests || trials.some(({ leftOutBy }) => leftOutBy === 'shard'))
      ? `No trial was due here; ${part}.`
      : undefined;
  const [leftOut = 0, alike = 0] = ['flag', 'sample'].map(
    (by) => trials.filter(({ leftOutBy }) => leftOutBy === by).length,
  );
  const unmade = trials.filter(
    ({ status, isOptional, leftOutBy }) =>
      status === 'not reached' || (status === 'skipped' && isOptional && !leftOutBy),
  ).length;
  const tests = exploration.testsLeftOut?.filter(({ like }) => like !== undefined).length ?? 0;
  const passing = [...new Set(endings.map((one) => (isCompensated(one) ? ' or compensated' : ' or accepted')))];
  const parts = [
    counted`${made} trial[s] had only endings that were expected${passing.sort().join('')}`,
    ...coverageOf(exploration),
    ...(unmade > 0 ? [counted`${unmade} optional trial[s] [was|were] not run`] : []),
    ...(leftOut > 0 ? [counted`${leftOut} [was|were] left out`] : []),
    ...(alike > 0 ? [counted`${alike} [was|were] skipped as similar to others`] : []),
    ...(tests > 0 ? [counted`${tests} test[s] [has|have] only steps that others have too`] : []),
    ...(part === undefined ? [] : [part]),
  ];
  return `${parts.join('; ')}.`;
}

const filesShownMax = 3;

const listed = (files: readonly string[]): string =>
  files.slice(0, filesShownMax).join(', ') +
  (files.length > filesShownMax ? ` and ${files.length - filesShownMax} more` : '');

/** What a gate had no time for. */
function untriedIn({ trials, testsLeftOut = [] }: Exploration): readonly string[] {
  const untried = trials.filter(({ leftOutBy }) => leftOutBy === 'change').length;
  const unlearned = testsLeftOut.filter(({ like }) => like === undefined).length;
  return [
    ...(untried > 0 ? [counted`${untried} trial[s]`] : []),
    ...(unlearned > 0 ? [counted`${unlearned} journey[s]`] : []),
  ];
}

function doubtsOnChange(exploration: Exploration): readonly string[] {
  const { unassigned = [] } = exploration.change ?? {};
  const rest = untriedIn(exploration);
  if (unassigned.length === 0 || rest.length === 0) return [];
  return [
    `the change of ${listed(unassigned)} may affect any step, and there was no time for ${rest.join(' and ')}; to finish, allow more time with --budget, or run without --changed`,
  ];
}

/** Of a gate. Its verdict must not be taken for that of the system. */
function coverageOf(exploration: Exploration): readonly string[] {
  const { change, trials } = exploration;
  if (change === undefined) return [];
  const { since, named, unnamed } = change;
  const made = trials.filter(({ status }) => status === 'made');
  const touched = made.filter(({ isOfChange }) => isOfChange).length;
  const gap = unnamed.length > 0 ? `no stack names ${listed(unnamed)}` : `no step has changed since ${since}`;
  const spare = `${made.length - touched} were chosen by their harm`;
  // A shard doesn't know that the tests of another one pass the changed file.
  const chosen = touched > 0 && (change.unassigned ?? unnamed).length === 0 ? spare : `${gap}, so ${spare}`;
  const rest = untriedIn(exploration);
  return [
    ...(touched > 0
      ? [
          `${touched} of them cover the steps that the change since ${since} touches${named.length > 0 ? `, in ${listed(named)}` : ''}`,
        ]
      : []),
    ...(made.length > touched ? [chosen] : []),
    ...(rest.length > 0 ? [`the rest of the system was not tried (${rest.join(' and ')})`] : []),
  ];
}
