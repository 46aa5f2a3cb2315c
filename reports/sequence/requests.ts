/**
 * Finds the requests that belong to a subject: those that name it, then those of the same transactions and messages,
 * and last those that only their time connects with it. The file of the traffic is large, so each pass first tests the
 * text of a line, and parses only those that may belong.
 */

import path from 'node:path';
import type { TrafficRecord } from '../../core/evidence/index.ts';
import type { Subject } from '../../core/evidence/journeys.ts';
import type { StandInCall } from '../../core/evidence/stand-ins.ts';
import { matchByTime } from './by-time.ts';
import { findCalls, isRecordOf } from './calls.ts';
import { carrierOf } from './carrier.ts';
import { hasFailed, isHit } from './fate.ts';
import { matchByJob } from './jobs.ts';
import { eachLine, inJson, isAloneAt, parseLine } from './search.ts';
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

export async function findRequests(sources: StorySources, subject: Subject): Promise<FoundRequests> {
  const calls = await findCalls(sources.runDirectory, subject);
  const search = new Search(sources, subject);
  await search.addNamed(calls);
  const nearby = await search.addRelated();
  const own = search.withoutTransactionsOfOthers();
  const byTime = subject.underLoad
    ? new Set(matchByJob(own, await readAround(sources.runDirectory, own), subject))
    : matchByTime(own, subject.alone === undefined ? nearby : []);
  const polls = emptyPolls(search.withoutAnyName());
  const kept = withoutEmptyTransactions([...own.filter((record) => !polls.has(record)), ...byTime]);
  return { records: kept.sort((a, b) => a.receivedAt - b.receivedAt), byTime, calls, omitted: search.omitted };
}

class Search {
  readonly #sources: StorySources;
  readonly #subject: Subject;
  readonly #carriesId: (record: TrafficRecord) => boolean;
  /** The ids of the requests that a checker has cited. */
  readonly #cited: ReadonlySet<number>;
  /** The ids of all that were found, also of those beyond `keptMax`. */
  readonly #found = new Set<number>();
  readonly #kept: TrafficRecord[] = [];
  readonly #transactionsOfOthers = new Set<string | undefined>();

  constructor(sources: StorySources, subject: Subject) {
    this.#sources = sources;
    this.#subject = subject;
    this.#carriesId = carrierOf(subject);
    this.#cited = new Set(sources.cited);
  }

  get omitted(): number {
    return this.#found.size - this.#kept.length;
  }

  /** Those with an id of the subject, those that are known to be its own, and all while it was the only customer. */
  async addNamed(calls: readonly StandInCall[]): Promise<void> {
    const subject = this.#subject;
    const hints = inJson(
      [subject.journey ?? [], subject.words, ...new Set(calls.map(({ standIn }) => standIn))].flat(),
    );
    const arrivals = new Set(subject.arrivals);
    const isKnown = (id: number, receivedAt: number): boolean =>
      this.#cited.has(id) || arrivals.has(receivedAt) || isAloneAt(subject, receivedAt);
    await this.#add(
      (line) =>
        hints.test(line) ||
        isKnown(numberIn(line, '"id":'), numberIn(line, '"receivedAt":')) ||
        isAloneAt(subject, numberIn(line, '"endedAt":')),
      (record) =>
        this.#carriesId(record) ||
        isKnown(record.id, record.receivedAt) ||
        // A long poll begins before the journey.
        (isHit(record) && isAloneAt(subject, record.endedAt)) ||
        calls.some((call) => isRecordOf(call, record)),
    );
  }

  /**
   * A transaction begins before its first id shows, and an acknowledgement names only its message. Resolves with the
   * other requests of the same seconds, or with none if they are too many.
   */
  async addRelated(): Promise<readonly TrafficRecord[]> {
    const transactions = new Set(this.#kept.flatMap(({ transaction }) => transaction ?? []));
    const delivered = new Set(this.#kept.flatMap(({ messages = [] }) => messages));
    const hints = inJson([...transactions, ...delivered]);
    const seconds = new Set(
      this.#kept.flatMap(({ receivedAt }) => [-1, 0, 1].map((step) => secondOf(receivedAt) + step)),
    );
    const isRelated = ({ transaction = '', purpose, messages = [] }: TrafficRecord): boolean =>
      transactions.has(transaction) || (purpose !== 'delivery' && messages.some((one) => delivered.has(one)));
    const nearby: TrafficRecord[] = [];
    await this.#add(
      (line) => hints.test(line) || seconds.has(secondOf(numberIn(line, '"receivedAt":'))),
      (record) => {
        if (isRelated(record)) return true;
        if (nearby.length < nearbyMax) nearby.push(record);
        return false;
      },
    );
    return nearby.length < nearbyMax ? nearby : [];
  }

  /** A transaction that has also this subject's id stays, as that of a batch. */
  withoutTransactionsOfOthers(): readonly TrafficRecord[] {
    const own = new Set(this.#kept.filter(this.#carriesId).map(({ transaction }) => transaction));
    const ofOthers = this.#transactionsOfOthers.difference(own);
    return this.#kept.filter(({ transaction }) => !ofOthers.has(transaction));
  }

  /** Those that neither have an id of the subject, nor were cited. */
  withoutAnyName(): readonly TrafficRecord[] {
    return this.#kept.filter((record) => !this.#carriesId(record) && !this.#cited.has(record.id));
  }

  #add(mayBelong: (line: string) => boolean, belongs: (record: TrafficRecord) => boolean): Promise<void> {
    const { runDirectory, retell = (record) => record } = this.#sources;
    return eachLine(path.join(runDirectory, 'traffic.jsonl'), (line) => {
      const record = mayBelong(line) ? (parseLine(line) as TrafficRecord | undefined) : undefined;
      if (record === undefined || this.#found.has(record.id) || isBackground(record) || !belongs(record)) return;
      if (isOfOthers(record, this.#subject)) {
        if (record.transaction !== undefined) this.#transactionsOfOthers.add(record.transaction);
        return;
      }
      const told = retell(record);
      if (told === undefined) return;
      this.#found.add(record.id);
      if (this.#kept.length < keptMax * (record.faults.length > 0 ? 2 : 1)) this.#kept.push(told);
    });
  }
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
