/** What the terminal shows of an exploration under way. */
import { verdictOfEnding } from '../../../../core/evidence/exploration.ts';
import { formatDuration } from '../../../../reports/index.ts';
import type { ExploreOptions } from '../../../plan/index.ts';
import type { KnownEndings } from '../../../rulings/index.ts';
import {
  type Entry,
  type Estimate,
  entriesOf,
  estimateIn,
  explorationOf,
  isUnderLoad,
  type Log,
  standingIn,
  timeLeftOf,
  waitingIn,
} from '../../verdict/index.ts';
import type { LaneMessage, OtherLanes } from './lanes.ts';
import type { Recorder } from './recorder.ts';

/** A terminal is redrawn many times a second, and the log grows far less often. */
const figures = new WeakMap<
  Log,
  { readonly length: number; readonly estimate: Estimate; readonly found: readonly string[] }
>();

function figuresOf(log: Log): NonNullable<ReturnType<typeof figures.get>> {
  const known = figures.get(log);
  if (known?.length === log.length) return known;
  const found = explorationOf(log).endings.flatMap((ending) => (verdictOfEnding(ending) === 'valid' ? [] : ending.id));
  const now = { length: log.length, estimate: estimateIn(log), found };
  figures.set(log, now);
  return now;
}

export function progressOf(
  recorder: Recorder,
  { budgetMs }: ExploreOptions,
  others?: Pick<OtherLanes, 'count' | 'findings'>,
): readonly string[] {
  const { log, nowMs, timesheet } = recorder;
  if (entriesOf(log, 'planned').length === 0) return recorder.learning.parts;
  const { estimate, found } = figuresOf(log);
  const { total, done, more } = estimate;
  const isOver = entriesOf(log, 'end of trials').length > 0;
  const leftMs = timeLeftOf(estimate, others?.count ?? 1);
  const budgetLeftMs = (budgetMs ?? Number.POSITIVE_INFINITY) - nowMs;
  // An exploration fills its budget.
  const ownMs = budgetMs === undefined || isUnderLoad(log) ? Math.min(leftMs, budgetLeftMs) : budgetLeftMs;
  return [
    `${done} of ${total} trials${more > 0 ? `, and ${more} more` : ''}`,
    `${new Set([...found, ...(others?.findings ?? [])]).size} found`,
    ...(timesheet.doing === '' ? [] : [timesheet.doing]),
    ...(isOver || ownMs <= 0 ? [] : [`about ${roughly(ownMs)} left`]),
  ];
}

export const roughly = (ms: number): string =>
  ms < 90_000 ? `${5 * Math.ceil(ms / 5000)} s` : formatDuration(60_000 * Math.ceil(ms / 60_000));

/** For `--verbose`. `undefined`: this entry has concluded no trial. */
export function resultAfter(entry: Entry, log: Log): string | undefined {
  const isOwn = entry.is === 'tried' || (entry.is === 'untried' && entry.as.status === 'not reached');
  if (!isOwn || waitingIn(log).includes(entry.trial)) return undefined;
  const trial = explorationOf(log).trials.find(({ name }) => name === entry.trial);
  return trial && `${trial.name}: ${trial.why ?? (trial.endings.join(', ') || 'passed')}`;
}

/** `undefined`: this entry has confirmed no finding. */
export function confirmedBy(entry: Entry, log: Log, isKnown?: KnownEndings['has']): LaneMessage | undefined {
  if (entry.is !== 'checked' || entry.check.is !== 'confirmation') return undefined;
  const { of, isOfTrial } = entry.check;
  const id = standingIn(log).find((one) => one.attempt === of.attempt)?.ending.id;
  const { endings, trials } = explorationOf(log);
  const ending = endings.find((one) => one.id === id && verdictOfEnding(one) === 'invalid');
  const trial = trials.find(({ name }) => name === (isOfTrial ? of.trial : ending?.trial));
  if (ending === undefined || (isOfTrial && trial?.byChance?.includes(ending.id))) return undefined;
  const failures = trial?.failures.map(({ inWords }) => inWords) ?? [];
  const how = !isOfTrial && isKnown?.(ending, ending.trial) ? 'known, and still there' : 'found, confirmed';
  return { is: 'confirmed', ending: ending.id, text: `${how}: when ${failures.join(', and ')}, ${ending.summary}` };
}

/** To write a report takes a moment, so it is done for each confirmation, and otherwise once in this time. */
const reportEveryMs = 30_000;

/** `ofOthers`: how many findings the other lanes have confirmed. */
export function reportsDue(): (log: Log, ofOthers: number) => boolean {
  let written = { atMs: 0, findings: 0 };
  return (log, ofOthers) => {
    const atMs = log.at(-1)?.atMs ?? 0;
    const findings = ofOthers + entriesOf(log, 'checked').filter(({ check }) => check.is === 'confirmation').length;
    if (findings === written.findings && atMs - written.atMs < reportEveryMs) return false;
    written = { atMs, findings };
    return true;
  };
}
