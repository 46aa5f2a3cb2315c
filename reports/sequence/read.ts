/** Reads the story of a subject from the files of a run. */

import type { TrafficRecord } from '../../core/evidence/index.ts';
import type { Subject } from '../../core/evidence/journeys.ts';
import type { StandInCall } from '../../core/evidence/stand-ins.ts';
import { pausesIn, takeoverInWords } from '../../core/evidence/takeover.ts';
import { defined } from '../../core/util/defined.ts';
import { shortenIds } from '../text/format.ts';
import { causesOf, haveStableKeys, staleWritesIn } from './blame.ts';
import { isRecordOf } from './calls.ts';
import { hasFailed, isHit, nameOf } from './fate.ts';
import { fold } from './fold.ts';
import { writesHarmed } from './jobs.ts';
import { findLogLines, withoutTimestamp } from './logs.ts';
import { findRepeats, gistOf, isToReplica, type RoleOf } from './repeats.ts';
import { findRequests } from './requests.ts';
import { callRow, faultRows, requestRows, stepRows } from './rows.ts';
import { isAloneAt } from './search.ts';
import { type LogLine, type StoryRow, type StorySources, type SubjectStory, weights } from './story.ts';

/** A crash just after the last request is often why there is no next one. */
const aftermathNs = 1e9;

export async function readStory(sources: StorySources, subject: Subject): Promise<SubjectStory> {
  const { history, faults, nodes = [], cited = [] } = sources;
  const roles = new Map(nodes.map(({ name, role }) => [name, role]));
  const roleOf = (node: string): string => roles.get(node) ?? node;
  const { records, byTime, calls, omitted } = await findRequests(sources, subject);
  const logs = await findLogLines(sources, subject);
  const laneOf = subject.underLoad ? lanesOf(records, roleOf) : roleOf;

  const rows: StoryRow[] = [];
  const callOf = new Map<TrafficRecord, StandInCall>();
  for (const call of calls) {
    const record = records.find((one) => !callOf.has(one) && isRecordOf(call, one));
    if (record === undefined) rows.push(callRow(call));
    else callOf.set(record, call);
  }
  const matters = (record: TrafficRecord): boolean =>
    cited.includes(record.id) ||
    subject.arrivals?.includes(record.receivedAt) === true ||
    writesHarmed(record, subject) ||
    callOf.get(record)?.isEffect === true;
  const repeated = findRepeats(records, roleOf);
  const crucial = subject.alone === undefined ? new Set() : crucialAmong(records);
  const blamed = faults.filter(({ id }) => id === subject.underLoad?.fault);
  const pause = pausesIn(subject.alone ? faults : blamed).find(
    ({ held, successor }) =>
      successor !== undefined && (subject.alone ? isAloneAt(subject, held.at) : subject.arrivals?.includes(held.at)),
  );
  const stale =
    pause?.successor?.how === 'took over'
      ? staleWritesIn(records, pause, (call) => callOf.get(call)?.isEffect)
      : undefined;
  const ofHarm = records.filter((record) => writesHarmed(record, subject) && callOf.get(record)?.isEffect !== false);
  const causes = causesOf(records, ofHarm);
  const shownRepeats = repeated.filter((attempts) => !attempts.some((one) => stale?.harmless.includes(one)));
  for (const record of records) {
    const attempts = shownRepeats.find((one) => one.includes(record));
    const context = {
      attempts,
      call: callOf.get(record),
      matters: matters(record) || crucial.has(record),
      isStale: record === stale?.first,
      showsKey: causes.size > 1 && causes.has(record) && attempts === undefined && record.from !== 'client',
      isByTime: byTime.has(record),
      isByResponse: subject.underLoad !== undefined && record.returned !== undefined,
    };
    rows.push(...requestRows(record, context, laneOf));
  }
  rows.push(...stepRows(history, subject, records));

  const times = [...rows.map(({ at }) => at), ...records.map(({ endedAt }) => endedAt)];
  const span = { from: Math.min(...times), to: Math.max(...times) + aftermathNs };
  rows.push(...faultRows(faults, records, span, subject));
  const logLines: LogLine[] = [];
  for (const { node, line, at } of logs.lines) {
    // A time outside of the story may come from a skewed clock.
    if (at === undefined || at < span.from - aftermathNs || at > span.to) logLines.push({ node, line });
    else
      rows.push({
        kind: 'log',
        at,
        from: laneOf(node),
        text: shortenIds(withoutTimestamp(line)),
        weight: weights.write,
      });
  }
  const isSequel = stale?.first !== undefined && stale.first.receivedAt !== pause?.staleWrite.request?.at;
  const sequel = stale?.first && isSequel ? ` Then its ${nameOf(stale.first)} was applied.` : '';
  const story = {
    title: subject.title,
    ...defined({
      gist: pause ? `${takeoverInWords(pause)}.${sequel}` : gistOf(records, repeated, matters, roleOf, blamed[0]),
    }),
    ...(haveStableKeys(causes, repeated) && { hasStableKeys: true as const }),
    rows: fold(rows.sort((a, b) => a.at - b.at)),
    logLines,
    omitted: omitted + logs.omitted,
  };
  return sources.mask?.(story) ?? story;
}

/** If two nodes of a role have worked for one customer, the reader must see which did what. */
function lanesOf(records: readonly TrafficRecord[], roleOf: RoleOf): RoleOf {
  const senders = [...new Set(records.map(({ from }) => from))].map(roleOf);
  return (node) => (senders.filter((role) => role === roleOf(node)).length > 1 ? node : roleOf(node));
}

const failuresMax = 3;

/** The first requests that failed, and the commits on both sides of the first fault: they tell what stands. */
function crucialAmong(records: readonly TrafficRecord[]): ReadonlySet<TrafficRecord | undefined> {
  const hitAt = records.findIndex(isHit);
  if (hitAt === -1) return new Set();
  const commits = ({ effect, protocol = 'http1' }: TrafficRecord): boolean =>
    effect === 'applied' && !protocol.startsWith('http');
  const after = records.slice(hitAt + 1);
  const failed = after.filter((record) => hasFailed(record) && !isToReplica(record)).slice(0, failuresMax);
  return new Set([records.slice(0, hitAt).findLast(commits), after.find(commits), ...failed]);
}
