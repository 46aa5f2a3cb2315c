/**
 * Finds slow pollers and heartbeats in the traffic after a journey. That may also hold late work of the journey, which
 * must never pass for background: its requests would be no seams, and nothing would wait for them.
 */
import type { TrafficRecord } from '../../../../core/evidence/index.ts';
import { maxOf } from '../../../../core/util/extremes.ts';
import { isChange } from './background.ts';

/** Requests that follow each other more closely belong to one piece of work. */
const togetherNs = 500e6;
/** A timer is this late at most, as a share of its period. */
const lateness = 1.5;

export interface Sorted {
  /** One record of each kind. */
  readonly background: readonly TrafficRecord[];
  /** When the last other change ended. */
  readonly workAt: number;
}

/**
 * Background is what still recurs, or a read that leads to nothing. Nothing counts that came before the last change
 * with a journey's id. `records` are in the order in which they ended. `crowdNs`: for so long customers have
 * come one after the other, so their late work recurs for as long.
 */
export function sortRare(
  records: readonly TrafficRecord[],
  keyOf: (record: TrafficRecord) => string,
  now: number,
  crowdNs = 0,
): Sorted {
  const lastOwn = records.findLastIndex((record) => record.journeys !== undefined && isChange(record));
  const anonymous = records.slice(lastOwn + 1).filter(({ journeys }) => journeys === undefined);
  const groups = [...Map.groupBy(anonymous, keyOf).values()];
  const recurring = new Set(groups.filter((group) => stillRecurs(group, now, crowdNs)));
  const others = groups.filter((group) => !recurring.has(group));
  const work = [...records.slice(lastOwn, lastOwn + 1), ...others.flat().filter(isChange)];
  const isAlone = ({ endedAt }: TrafficRecord): boolean =>
    work.every((change) => Math.abs(change.endedAt - endedAt) > togetherNs);
  return {
    background: [...recurring, ...others.filter((group) => group.some(isAlone))].flatMap((group) => group.slice(-1)),
    workAt: maxOf([0, ...work.map(({ endedAt }) => endedAt)]),
  };
}

function stillRecurs(group: readonly TrafficRecord[], now: number, crowdNs: number): boolean {
  const times = group.map(({ endedAt }) => endedAt);
  const [first = 0, last = 0] = [times[0], times.at(-1)];
  const periodNs = maxOf(times.map((time, at) => time - (times[at - 1] ?? time)));
  return last - first > togetherNs + lateness * crowdNs && now - last < lateness * periodNs + togetherNs;
}
