/**
 * An ending counts once it has stayed for a horizon. A *parked* attempt spends that time beside the next ones, so one
 * horizon serves them all. If anything stirs meanwhile that may be its work, it and those around it are *sent back*:
 * they count as never made, and are made again alone.
 */
import { type Entry, entriesOf, type Fact, horizonMsIn, type Log } from './log.ts';

type Parked = Entry<'observed'> & { readonly parkedAtMs: number };

/** Sending back costs about as much as so many parked attempts save. */
const costOfSendingBack = 3;

const isParked = (entry: Entry): entry is Parked => entry.is === 'observed' && entry.parkedAtMs !== undefined;

/** When the stores were seen after its horizon. */
function releasedAtMs(lane: Log, { parkedAtMs, atMs }: Parked): number | undefined {
  const fromMs = parkedAtMs + horizonMsIn(lane);
  return lane.find(
    (entry) =>
      (entry.is === 'observed' && (entry.endedMs ?? 0) >= fromMs) ||
      (entry.is === 'checked' && entry.check.is === 'parked' && entry.atMs >= atMs),
  )?.atMs;
}

export const parkedIn = (lane: Log): readonly Parked[] =>
  lane.filter(isParked).filter((one) => releasedAtMs(lane, one) === undefined);

/** The end of a service has ended its timers. */
function wasStirred(lane: Log, parked: Parked): boolean {
  const untilMs = releasedAtMs(lane, parked) ?? Number.POSITIVE_INFINITY;
  const stirs = (entry: Entry): boolean =>
    entry.is === 'stirred' ||
    (entry.is === 'timers ended' && entry.endedMs > parked.parkedAtMs) ||
    (entry.is === 'late' && entry.owner?.beganMs === parked.beganMs);
  return lane.some((entry) => entry.atMs > parked.parkedAtMs && entry.atMs <= untilMs && stirs(entry));
}

/** What has stirred may also be the late work of an attempt that looked right just before. */
export function toSendBack(lane: Log): Fact<'sent back'> | undefined {
  const first = lane.filter(isParked).find((one) => wasStirred(lane, one));
  if (first === undefined) return undefined;
  const observed = entriesOf(lane, 'observed');
  const sinceMs = first.parkedAtMs - horizonMsIn(lane);
  const { beganMs } = observed.find((one) => one === first || (one.hasTimersFromMs ?? 0) > sinceMs) ?? first;
  const trials = observed.flatMap((one) => (one.beganMs >= beganMs ? one.trial : []));
  return { is: 'sent back', fromMs: beganMs, trials: [...new Set(trials)] };
}

export const wasSentBack = (lane: Log, trial: string): boolean =>
  entriesOf(lane, 'sent back').some(({ trials }) => trials.includes(trial));

/**
 * Where timers put things right, most would be sent back. So parking begins only with an ending that has lasted, and a
 * system that leaves none is explored one trial after another.
 */
export function paysToPark(lane: Log): boolean {
  const countOf = (kind: Entry<'observed'>['parking']): number =>
    entriesOf(lane, 'observed').filter(({ parking }) => parking === kind).length;
  return countOf('saves') > costOfSendingBack * (countOf('stirs') + entriesOf(lane, 'sent back').length);
}
