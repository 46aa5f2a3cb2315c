/** Finds the requests that belong to a subject, and its calls of stand-ins. */

import { createHash } from 'node:crypto';
import path from 'node:path';
import type { TrafficRecord } from '../../core/evidence/index.ts';
import type { Subject } from '../../core/evidence/journeys.ts';
import { isMail } from '../../core/evidence/mails.ts';
import type { StandInCall } from '../../core/evidence/stand-ins.ts';
import { hasMask } from '../../core/secrets/index.ts';
import { matchByTime } from './by-time.ts';
import { hasFailed, isHit } from './fate.ts';
import { matchByJob } from './jobs.ts';
import { eachLine, inJson, isAloneAt, isSmallNumber, mentionOf, parseLine } from './search.ts';
import type { StorySources } from './story.ts';

/** Of requests that no fault hit. As many again of those that one did. */
const keptMax = 1000;
const nearbyMax = 50_000;
const pollsMin = 4;
/** A job may write so long after the last request that has its customer's id. */
const jobSeconds = 5;

export interface FoundRequests {
  /** In the order in which they began. */
  readonly records: readonly TrafficRecord[];
  /** Those of the records that only their time connects with the subject. */
  readonly byTime: ReadonlySet<TrafficRecord>;
  readonly calls: readonly StandInCall[];
  readonly omitted: number;
}

export async function findRequests(
  { runDirectory, cited = [], retell = (record) => record }: StorySources,
  subject: Subject,
): Promise<FoundRequests> {
  const calls = await findCalls(runDirectory, subject);
  const records: TrafficRecord[] = [];
  const seen = new Set<number>();
  const transactionsOfOthers = new Set<string | undefined>();
  const search = (mayBelong: (line: string) => boolean, belongs: (record: TrafficRecord) => boolean): Promise<void> =>
    eachLine(path.join(runDirectory, 'traffic.jsonl'), (line) => {
      const record = mayBelong(line) ? (parseLine(line) as TrafficRecord | undefined) : undefined;
      if (record === undefined || seen.has(record.id) || isBackground(record) || !belongs(record)) return;
      if (isOfOthers(record, subject)) {
        if (record.transaction !== undefined) transactionsOfOthers.add(record.transaction);
        return;
      }
      const told = retell(record);
      if (told === undefined) return;
      seen.add(record.id);
      if (records.length < keptMax * (record.faults.length > 0 ? 2 : 1)) records.push(told);
    });

  const hints = inJson([subject.journey ?? [], subject.words, ...new Set(calls.map(({ standIn }) => standIn))].flat());
  const citedIds = new Set(cited);
  const arrivals = new Set(subject.arrivals);
  const isNamed = (line: string): boolean =>
    citedIds.has(numberIn(line, '"id":')) ||
    arrivals.has(numberIn(line, '"receivedAt":')) ||
    ['"receivedAt":', '"endedAt":'].some((label) => isAloneAt(subject, numberIn(line, label)));
  const carries = carrierOf(subject);
  await search(
    (line) => hints.test(line) || isNamed(line),
    (record) =>
      carries(record) ||
      citedIds.has(record.id) ||
      arrivals.has(record.receivedAt) ||
      isAloneAt(subject, record.receivedAt) ||
      // A long poll begins before the journey.
      (isHit(record) && isAloneAt(subject, record.endedAt)) ||
      calls.some((call) => isRecordOf(call, record)),
  );

  // A transaction begins before its first id shows, so this needs a second pass.
  const transactions = new Set(records.flatMap(({ transaction }) => transaction ?? []));
  const delivered = new Set(records.flatMap(({ messages = [] }) => messages));
  const related = inJson([...transactions, ...delivered]);
  const seconds = new Set(records.flatMap(({ receivedAt }) => [-1, 0, 1].map((step) => secondOf(receivedAt) + step)));
  const nearby: TrafficRecord[] = [];
  await search(
    (line) => related.test(line) || seconds.has(secondOf(numberIn(line, '"receivedAt":'))),
    (record) => {
      const { transaction = '', purpose, messages = [] } = record;
      if (transactions.has(transaction) || (purpose !== 'delivery' && messages.some((one) => delivered.has(one))))
        return true;
      if (nearby.length < nearbyMax) nearby.push(record);
      return false;
    },
  );
  for (const { transaction } of records.filter(carries)) transactionsOfOthers.delete(transaction);
  const own = records.filter(({ transaction }) => !transactionsOfOthers.has(transaction));
  const byTime = subject.underLoad
    ? new Set(matchByJob(own, await readAround(runDirectory, own), subject))
    : matchByTime(own, subject.alone === undefined && nearby.length < nearbyMax ? nearby : []);
  const polls = emptyPolls(records.filter((record) => !carries(record) && !citedIds.has(record.id)));
  const kept = withoutEmptyTransactions([...own.filter((record) => !polls.has(record)), ...byTime]);
  return {
    records: kept.sort((a, b) => a.receivedAt - b.receivedAt),
    byTime,
    calls,
    omitted: seen.size - records.length,
  };
}

/** All other requests in the time of these, with the idle polls, which tell where a job ends. */
async function readAround(runDirectory: string, own: readonly TrafficRecord[]): Promise<readonly TrafficRecord[]> {
  const ids = new Set(own.map(({ id }) => id));
  const seconds = own.flatMap(({ receivedAt, endedAt }) => [receivedAt, endedAt].map(secondOf));
  const [from, to] = [Math.min(...seconds) - jobSeconds, Math.max(...seconds) + jobSeconds];
  const others: TrafficRecord[] = [];
  await eachLine(path.join(runDirectory, 'traffic.jsonl'), (line) => {
    const isNear = secondOf(numberIn(line, '"endedAt":')) >= from && secondOf(numberIn(line, '"receivedAt":')) <= to;
    const record = isNear && others.length < nearbyMax ? (parseLine(line) as TrafficRecord | undefined) : undefined;
    if (record && !ids.has(record.id) && record.from !== 'harness' && record.purpose !== 'setup') others.push(record);
  });
  return others.length < nearbyMax ? others : [];
}

/** It may still share a transaction or a serial number with this customer. */
const isOfOthers = ({ journeys, returned }: TrafficRecord, { underLoad, journey = '' }: Subject): boolean =>
  underLoad !== undefined && (journeys ?? returned)?.includes(journey) === false;

const secondOf = (at: number): number => Math.floor(at / 1e9);

function numberIn(line: string, label: string): number {
  const from = line.indexOf(label) + label.length;
  return Number.parseInt(line.slice(from, from + 20), 10);
}

/** The harness itself only reads, for checks and for the final state. */
function isBackground({ from, purpose, faults }: TrafficRecord): boolean {
  return from === 'harness' || ((purpose === 'idle' || purpose === 'setup') && faults.length === 0);
}

function carrierOf(subject: Subject): (record: TrafficRecord) => boolean {
  const mention = mentionOf(subject);
  // A small number among `ids` may be the sequence of another's message, and in SQL a quantity or a limit.
  const distinct = mentionOf({ words: subject.words.filter((word) => !isSmallNumber(word)) });
  return ({ protocol, journeys = [], path: asked, key, step, idempotencyKey, ids = [], returned = [] }) => {
    // A worker's claim has the id only in its response.
    if (subject.underLoad && returned.length === 1 && returned[0] === subject.journey) return true;
    const named = protocol === 'postgres' || protocol === 'mysql' ? idsInSql(asked) : [asked];
    return (
      mention.test([...journeys, ...named, key, step, idempotencyKey].join(' ')) ||
      distinct.test([asked, ...ids].join(' '))
    );
  };
}

/** The numbers in columns whose names end in `id`. A UUID may begin like one. */
function idsInSql(sql: string): readonly string[] {
  const [, columns = '', values = ''] = /\(([^()]*)\)\s*values\s*\(([^)]*)/i.exec(sql) ?? [];
  const inserted = columns.split(',').map((column, at) => `${column}=${values.split(',')[at]}`);
  return [sql, ...inserted].join(' ').match(/id["`]?\s*=\s*'?\d+(?![\w-])/gi) ?? [];
}

/** The proxy knows only some polls, such as SKIP LOCKED. Others show as a read that keeps getting the same response. */
function emptyPolls(records: readonly TrafficRecord[]): ReadonlySet<TrafficRecord> {
  const reads = records.filter(
    (one) => one.effect === 'none' && one.purpose === 'work' && one.from !== 'client' && !isHit(one) && !hasFailed(one),
  );
  const alike = Map.groupBy(reads, ({ edge, path: asked, name, shape, responseBytes }) =>
    [edge, asked, name, shape, responseBytes].join(' '),
  );
  return new Set([...alike.values()].filter(({ length }) => length >= pollsMin).flat());
}

/** Of a poll that found nothing, only BEGIN and COMMIT are left. */
function withoutEmptyTransactions(records: readonly TrafficRecord[]): TrafficRecord[] {
  const hasContent = ({ name = '', faults }: TrafficRecord): boolean =>
    faults.length > 0 || !/^(?:BEGIN|START|COMMIT|ROLLBACK)(?: TRANSACTION)?$/.test(name);
  const filled = new Set(records.filter(hasContent).map(({ transaction }) => transaction));
  return records.filter(({ transaction }) => transaction === undefined || filled.has(transaction));
}

async function findCalls(runDirectory: string, subject: Subject): Promise<readonly StandInCall[]> {
  const mention = mentionOf(subject);
  const calls: StandInCall[] = [];
  await eachLine(path.join(runDirectory, 'stand-ins.jsonl'), (line) => {
    const call = parseLine(line) as StandInCall | undefined;
    if (call === undefined || calls.length >= keptMax) return;
    const headers = Object.values({ ...call.headers, 'content-length': '' });
    if (isAloneAt(subject, call.at) || mention.test([call.id, call.path, call.body, ...headers].join(' ')))
      calls.push(call);
  });
  return calls;
}

/** The two files share no id. Under load many calls overlap in time, so the bodies must be the same too. */
export function isRecordOf(call: StandInCall, record: TrafficRecord): boolean {
  const { to, method, receivedAt, endedAt, requestDigest } = record;
  if (call.at < receivedAt || call.at > endedAt) return false;
  // A mail's call names the role of a node that got it, and has no body as it was sent.
  if (isMail(call)) return record.protocol === 'smtp' && record.path === call.path;
  if (to !== call.standIn || method !== call.method) return false;
  if (record.path.split('?')[0] !== call.path.split('?')[0]) return false;
  if (record.idempotencyKey !== undefined && !Object.values(call.headers).includes(record.idempotencyKey)) return false;
  // The digest is that of the body as it was sent.
  if (hasMask(call.body)) return true;
  return createHash('sha256')
    .update(call.body)
    .digest('hex')
    .startsWith(requestDigest ?? '');
}
