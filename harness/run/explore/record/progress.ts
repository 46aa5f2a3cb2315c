/** What the terminal shows of an exploration under way. */
import { verdictOfEnding } from '../../../../core/evidence/exploration.ts';
import { formatDuration } from '../../../../reports/index.ts';
import {
  type Entry,
  type ExploreOptions,
  entriesOf,
  explorationOf,
  type Log,
  waitingIn,
} from '../../../explore/index.ts';

export function progressOf(log: Log, { budgetMs }: ExploreOptions, elapsedMs: number): readonly string[] {
  const { trials, endings, trialsMs } = explorationOf(log);
  if (trials.length === 0) return [];
  const left = entriesOf(log, 'end of trials').length > 0 ? 0 : waitingIn(log).length;
  const made =
    trials.filter(({ tries, leftOutBy }) => tries > 0 || leftOutBy === 'sample').length +
    entriesOf(log, 'untried').length;
  const madeEarlier = entriesOf(log, 'began')[0]?.held.length ?? 0;
  const leftMs = Math.min((trialsMs / (made - madeEarlier)) * left, (budgetMs ?? Number.POSITIVE_INFINITY) - elapsedMs);
  return [
    `${made} of ${made + left} trials`,
    `${endings.filter((ending) => verdictOfEnding(ending) !== 'valid').length} found`,
    ...(leftMs > 0 && Number.isFinite(leftMs) ? [`about ${formatDuration(Math.ceil(leftMs / 1000) * 1000)} left`] : []),
  ];
}

/** For `--verbose`. `undefined`: this entry has concluded no trial. */
export function resultAfter(entry: Entry, log: Log): string | undefined {
  const isOwn = entry.is === 'tried' || (entry.is === 'untried' && entry.as.status === 'not reached');
  if (!isOwn || waitingIn(log).includes(entry.trial)) return undefined;
  const trial = explorationOf(log).trials.find(({ name }) => name === entry.trial);
  return trial && `${trial.name}: ${trial.why ?? (trial.endings.join(', ') || 'held')}`;
}
