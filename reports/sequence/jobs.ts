/**
 * Under load, the write that harms a customer often has none of its ids: `insert into payouts values ($1, $2)`. This
 * finds it by the job in which a node sent it. Where a node had two jobs in hand, the write is left out, because a gap
 * in a story misleads less than another customer's request.
 */
import type { TrafficRecord } from '../../core/evidence/index.ts';
import type { Subject } from '../../core/evidence/journeys.ts';
import { type Handling, handlingsIn } from './by-time.ts';
import { hasFailed, nameOf } from './fate.ts';

export function writesHarmed(record: TrafficRecord, { underLoad, harmed }: Subject): boolean {
  const table = underLoad?.table ?? harmed;
  const { effect, protocol, to, from } = record;
  if (table === undefined || effect === 'none' || from === 'client') return false;
  if (protocol !== 'postgres' && protocol !== 'mysql') return table.startsWith(`${to}/`);
  const objects = nameOf(record)
    .toLowerCase()
    .split(/[\s(),."`]+/);
  return objects.includes(table.toLowerCase().replace(/^.*[/.]/, ''));
}

/** Those of `others` that began a job of this customer, or that its job sent as a retry or as a harmed write. */
export function matchByJob(
  own: readonly TrafficRecord[],
  others: readonly TrafficRecord[],
  subject: Subject,
): readonly TrafficRecord[] {
  const all = [...own, ...others].sort((a, b) => a.receivedAt - b.receivedAt);
  const work = all.filter(({ purpose }) => purpose !== 'idle');
  const jobs = Map.groupBy([...handlingsIn(work), ...claimsIn(all)], ({ node }) => node);
  const byJob = Map.groupBy(work, ({ from: node, receivedAt }) => {
    const open = jobs.get(node)?.filter(({ from, to }) => from < receivedAt && receivedAt < to) ?? [];
    return open.length === 1 ? open[0] : undefined;
  });
  const known = new Set(own);
  const failed = new Set(own.filter(hasFailed).map(nameOf));
  const mayBeOthers = (one: TrafficRecord): boolean =>
    (one.journeys ?? one.returned)?.some((key) => key !== subject.journey) ??
    (one.from === 'client' && !known.has(one));
  // A call that one job has sent begins the next job, at its callee.
  for (let before = 0; before < known.size;) {
    before = known.size;
    for (const [job, sent] of byJob) {
      const whole = [...(job?.records ?? []), ...sent];
      if (job === undefined || !whole.some((one) => known.has(one)) || whole.some(mayBeOthers)) continue;
      const telling = sent.filter((one) => writesHarmed(one, subject) || failed.has(nameOf(one)));
      for (const one of [...job.records, ...telling]) known.add(one);
    }
  }
  return [...known].slice(own.length);
}

/** A poll that finds work begins a job, which lasts until the node polls again. */
function claimsIn(records: readonly TrafficRecord[]): readonly Handling[] {
  const kindOf = (one: TrafficRecord): string => `${one.to} ${one.shape ?? one.path}`;
  const kinds = new Set(records.filter(({ purpose }) => purpose === 'idle').map(kindOf));
  // The COMMIT of an empty poll is idle too.
  const isPoll = (one: TrafficRecord): boolean =>
    kinds.has(kindOf(one)) && !/^(?:BEGIN|START|COMMIT|ROLLBACK)/.test(nameOf(one));
  return [...Map.groupBy(records, ({ from }) => from)].flatMap(([node, sent]) =>
    [...Map.groupBy(sent.filter(isPoll), kindOf).values()].flatMap((polls) => {
      const claims = polls.flatMap((poll, at): Handling | [] => {
        const to = polls[at + 1]?.receivedAt ?? Number.POSITIVE_INFINITY;
        return poll.purpose === 'work' && !hasFailed(poll) ? { node, from: poll.receivedAt, to, records: [poll] } : [];
      });
      // A node that polls again before it has sent anything for its claim runs jobs side by side.
      const ofPolls = new Set(polls.flatMap(({ transaction }) => transaction ?? []));
      const work = sent.filter(({ purpose, transaction = '' }) => purpose !== 'idle' && !ofPolls.has(transaction));
      const isSerial = claims.every(
        ({ from, to }) => !Number.isFinite(to) || work.some(({ receivedAt }) => from < receivedAt && receivedAt < to),
      );
      return isSerial ? claims : [];
    }),
  );
}
