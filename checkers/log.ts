/**
 * Log: an append-only log, such as a partition of a topic. What was appended gets an offset, stays there, and no reader
 * is led past it.
 *
 * `append` returns the offset, or `null` if the client doesn't learn it. `poll` asks from some offset on and returns
 * entries `[offset, value]`. It may return only the first part of what is there, but nothing only if nothing is there.
 * So a poll shows that an entry is missing if it began after the entry was known, and either returned a later one or
 * nothing at all.
 */

import type { RunEvidence } from '../core/evidence/index.ts';
import type { CheckResult } from '../core/history/index.ts';
import { maxOf, minOf } from '../core/util/extremes.ts';
import type { Checker } from './checker.ts';
import {
  callsByKey,
  collectFindings,
  type Findings,
  field,
  invalidResult,
  mayArriveTwice,
  mayHaveHappened,
  ofKey,
  operationIndexes,
  type RecordedCall,
  resultMaker,
} from './evidence/index.ts';
import { canonical } from './models/canonical.ts';

const question = 'Does a log keep everything that was appended, once, in order, and show it to every reader?';
const clauses = ['lost', 'skipped', 'duplicated', 'unexpected', 'offset-reused', 'reordered'] as const;
type Clause = (typeof clauses)[number];
const functions: ReadonlySet<string> = new Set(['append', 'poll']);

export const log: Checker = {
  name: 'log',
  question,
  clauses,
  applies: ({ history }) => history.some(({ f }) => f === 'poll'),
  check: checkLog,
};

interface Poll {
  readonly call: RecordedCall;
  readonly from: number;
  readonly entries: readonly (readonly [offset: number, value: unknown])[];
  readonly offsets: ReadonlySet<number>;
}

/** What is known of one offset. */
interface Entry {
  readonly offset: number;
  readonly name: string;
  readonly value: unknown;
  /** When its append was acknowledged, or the first poll that shows it ended. */
  knownAt: number;
  /** The call that made it known first. */
  shownBy: RecordedCall;
}

interface Examined {
  appended: number;
  polls: number;
  looked: number;
  neverLookedFor: number;
}

export function checkLog(evidence: RunEvidence): CheckResult {
  const { history } = evidence;
  const promises = { mayRepeat: mayArriveTwice(evidence), emptyCountsFrom: emptyPollsCountFrom(evidence) };
  const findings = collectFindings<Clause>();
  const examined: Examined = { appended: 0, polls: 0, looked: 0, neverLookedFor: 0 };
  for (const [key, calls] of callsByKey(history, functions)) checkOne(key, calls, promises, findings, examined);
  if (findings.total > 0) return invalidResult(question, findings, { ...examined });
  const result = resultMaker(question, { ...examined });
  if (examined.appended === 0) return result('unknown', 'No append was acknowledged.');
  if (examined.neverLookedFor > 0)
    return result(
      'unknown',
      `${examined.neverLookedFor} acknowledged entries were never looked for: no poll that began later got so far.`,
    );
  return result(
    'valid',
    `All ${examined.appended} acknowledged entries were found in their place by every poll that passed it.`,
  );
}

/** Where reads may lag, an empty poll shows nothing until the target is healed and quiet. */
function emptyPollsCountFrom({ target, windows }: RunEvidence): number {
  if (field(target, 'readsMayLag') !== true) return Number.NEGATIVE_INFINITY;
  return windows.find(({ name }) => name === 'final-reads')?.from ?? Number.POSITIVE_INFINITY;
}

interface Promises {
  readonly mayRepeat: boolean;
  readonly emptyCountsFrom: number;
}

function checkOne(
  key: string,
  calls: readonly RecordedCall[],
  { mayRepeat, emptyCountsFrom }: Promises,
  findings: Findings<Clause>,
  examined: Examined,
): void {
  const appends = calls.filter(({ invocation }) => invocation.f === 'append');
  const acknowledged = appends.filter(({ completion }) => completion?.type === 'ok');
  const polls = calls
    .flatMap(pollOf)
    .filter(({ entries, call }) => entries.length > 0 || call.invocation.time >= emptyCountsFrom);
  examined.appended += acknowledged.length;
  examined.polls += polls.length;
  const report = (clause: Clause, summary: string, ...shown: readonly RecordedCall[]): void => {
    const [first] = shown;
    const isGone = (clause === 'lost' || clause === 'offset-reused') && first?.invocation.f === 'append';
    const found = { summary, operations: operationIndexes(...shown), ...(key === '' ? {} : { data: { key } }) };
    findings.violation(clause, found, isGone ? first : undefined);
  };

  const entries = entriesOf(acknowledged, polls, (entry, other, call) =>
    report(
      'offset-reused',
      `${entry.name}${ofKey(key)} was overwritten: offset ${entry.offset} held it, and then ${other}.`,
      entry.shownBy,
      call,
    ),
  );
  checkValues(key, appends, entries, mayRepeat, report);
  checkOrder(key, acknowledged, polls, report);
  checkPresence(key, acknowledged, entries, polls, examined, report);
}

type Report = (clause: Clause, summary: string, ...shown: readonly RecordedCall[]) => void;

function pollOf(call: RecordedCall): readonly Poll[] {
  const { invocation, completion } = call;
  if (invocation.f !== 'poll' || completion?.type !== 'ok' || !Array.isArray(completion.value)) return [];
  const entries = completion.value as Poll['entries'];
  const { from = 0 } = (invocation.value ?? {}) as { readonly from?: number };
  return [{ call, from, entries, offsets: new Set(entries.map(([offset]) => offset)) }];
}

/**
 * Every offset that was acknowledged or shown. `onOther` hears of a second value at the same offset, once for each
 * offset.
 */
function entriesOf(
  acknowledged: readonly RecordedCall[],
  polls: readonly Poll[],
  onOther: (entry: Entry, other: string, call: RecordedCall) => void,
): ReadonlyMap<number, Entry> {
  const entries = new Map<number, Entry>();
  const reused = new Set<number>();
  const seen = (offset: number, value: unknown, call: RecordedCall): void => {
    const name = canonical(value);
    const at = call.completion?.time ?? 0;
    const known = entries.get(offset);
    if (known === undefined) entries.set(offset, { offset, name, value, knownAt: at, shownBy: call });
    else if (known.name !== name) {
      if (!reused.has(offset)) onOther(known, name, call);
      reused.add(offset);
    } else if (at < known.knownAt) Object.assign(known, { knownAt: at, shownBy: call });
  };
  for (const call of acknowledged) {
    const offset = call.completion?.value;
    if (typeof offset === 'number') seen(offset, call.invocation.value, call);
  }
  for (const { call, entries: shown } of polls) for (const [offset, value] of shown) seen(offset, value, call);
  return entries;
}

/** Each value is at no more offsets than it was appended, and at none if it never was. */
function checkValues(
  key: string,
  appends: readonly RecordedCall[],
  entries: ReadonlyMap<number, Entry>,
  mayRepeat: boolean,
  report: Report,
): void {
  const attempts = new Map<string, RecordedCall[]>();
  for (const call of appends) {
    if (!mayHaveHappened(call)) continue;
    const name = canonical(call.invocation.value);
    const known = attempts.get(name);
    if (known === undefined) attempts.set(name, [call]);
    else known.push(call);
  }
  const places = new Map<string, Entry[]>();
  for (const entry of entries.values()) {
    const known = places.get(entry.name);
    if (known === undefined) places.set(entry.name, [entry]);
    else known.push(entry);
  }
  for (const [name, found] of places) {
    const tried = attempts.get(name) ?? [];
    const began = minOf(tried.map(({ invocation }) => invocation.time));
    const [first] = found;
    if (first === undefined) continue;
    const early = found.find(({ knownAt }) => knownAt < began);
    if (tried.length === 0)
      report('unexpected', `${name}${ofKey(key)} was read, but nobody appended it.`, first.shownBy);
    else if (early !== undefined)
      report('unexpected', `${name}${ofKey(key)} was read before its append began.`, early.shownBy, ...tried);
    else if (found.length > tried.length && !mayRepeat) {
      const offsets = found.map(({ offset }) => offset).sort((a, b) => a - b);
      report(
        'duplicated',
        `${name}${ofKey(key)} was appended ${times(tried.length)}, but is at the offsets ${offsets.join(', ')}.`,
        ...tried,
      );
    }
  }
}

function times(count: number): string {
  return count === 1 ? 'once' : `${count} times`;
}

/** A poll returns growing offsets. An append that began after another had ended gets the larger offset. */
function checkOrder(key: string, acknowledged: readonly RecordedCall[], polls: readonly Poll[], report: Report): void {
  for (const { call, entries } of polls) {
    const at = entries.findIndex(([offset], index) => index > 0 && offset <= (entries[index - 1]?.[0] ?? -1));
    if (at > 0)
      report(
        'reordered',
        `A poll${ofKey(key)} returned offset ${entries[at]?.[0]} after ${entries[at - 1]?.[0]}.`,
        call,
      );
  }
  const placed = acknowledged.filter(({ completion }) => typeof completion?.value === 'number');
  const offsetOf = ({ completion }: RecordedCall): number => Number(completion?.value);
  const byEnd = [...placed].sort((a, b) => (a.completion?.time ?? 0) - (b.completion?.time ?? 0));
  const byStart = [...placed].sort((a, b) => a.invocation.time - b.invocation.time);
  let ended = 0;
  let largest: RecordedCall | undefined;
  for (const call of byStart) {
    for (
      let next = byEnd[ended];
      next !== undefined && (next.completion?.time ?? 0) < call.invocation.time;
      next = byEnd[ended]
    ) {
      if (largest === undefined || offsetOf(next) > offsetOf(largest)) largest = next;
      ended += 1;
    }
    if (largest === undefined || offsetOf(call) >= offsetOf(largest)) continue;
    const [earlier, later] = [largest, call].map(({ invocation }) => canonical(invocation.value));
    report(
      'reordered',
      `${later}${ofKey(key)} was appended after ${earlier}, but got offset ${offsetOf(call)}, before ${offsetOf(largest)}.`,
      largest,
      call,
    );
  }
}

/** An entry that was known must be in every later poll that passed its offset. */
function checkPresence(
  key: string,
  acknowledged: readonly RecordedCall[],
  entries: ReadonlyMap<number, Entry>,
  polls: readonly Poll[],
  examined: Examined,
  report: Report,
): void {
  const sorted = [...entries.values()].sort((a, b) => a.offset - b.offset);
  /**
   * The last poll that began after the entry was known and shows it, and the last one that should show it and doesn't.
   */
  const present = new Map<Entry, Poll>();
  const absent = new Map<Entry, Poll>();
  const later = (known: Poll | undefined, poll: Poll): Poll =>
    known === undefined || known.call.invocation.time < poll.call.invocation.time ? poll : known;
  for (const poll of polls) {
    const end = poll.entries.length === 0 ? Number.POSITIVE_INFINITY : maxOf(lastOf(poll.entries));
    for (let at = firstFrom(sorted, poll.from); at < sorted.length; at++) {
      const entry = sorted[at] as Entry;
      if (entry.offset > end) break;
      if (entry.knownAt >= poll.call.invocation.time) continue;
      const seen = poll.offsets.has(entry.offset) ? present : absent;
      seen.set(entry, later(seen.get(entry), poll));
    }
  }
  for (const [entry, poll] of absent) {
    const shown = present.get(entry);
    const isBack = shown !== undefined && shown.call.invocation.time > poll.call.invocation.time;
    const what = `${entry.name}${ofKey(key)} was at offset ${entry.offset}, but a later poll from ${poll.from} on `;
    if (isBack) report('skipped', `${what}left it out.`, entry.shownBy, poll.call);
    else report('lost', `${what}doesn't show it, and no other does from then on.`, entry.shownBy, poll.call);
  }
  examined.looked += present.size;
  checkUnplaced(key, acknowledged, sorted, polls, examined, report);
  for (const entry of sorted) {
    const isAcknowledged = entry.shownBy.invocation.f === 'append';
    if (isAcknowledged && !present.has(entry) && !absent.has(entry)) examined.neverLookedFor += 1;
  }
}

function lastOf(entries: Poll['entries']): readonly number[] {
  return entries.slice(-1).map(([offset]) => offset);
}

/** The position of the first entry at this offset or behind it. */
function firstFrom(sorted: readonly Entry[], offset: number): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((sorted[middle]?.offset ?? 0) < offset) low = middle + 1;
    else high = middle;
  }
  return low;
}

/**
 * Entries whose client doesn't know their offset. Such an entry is lost if later polls, one after the other, returned
 * the whole log without it: from 0 on, until one returned nothing.
 */
function checkUnplaced(
  key: string,
  acknowledged: readonly RecordedCall[],
  sorted: readonly Entry[],
  polls: readonly Poll[],
  examined: Examined,
  report: Report,
): void {
  const names = new Set(sorted.map(({ name }) => name));
  const missing = acknowledged.filter(
    ({ invocation, completion }) => typeof completion?.value !== 'number' && !names.has(canonical(invocation.value)),
  );
  if (missing.length === 0) return;
  const wholeFrom = startOfWholeReading(polls);
  for (const call of missing) {
    if (wholeFrom === undefined || (call.completion?.time ?? 0) >= wholeFrom) examined.neverLookedFor += 1;
    else
      report(
        'lost',
        `${canonical(call.invocation.value)}${ofKey(key)} was appended and acknowledged, but no poll shows it.`,
        call,
      );
  }
}

/** When the last reading began that went through the whole log; `undefined` if there was none. */
function startOfWholeReading(polls: readonly Poll[]): number | undefined {
  const byStart = [...polls].sort((a, b) => a.call.invocation.time - b.call.invocation.time);
  let whole: number | undefined;
  /** Where each reading that began at 0 has got to: offset → when it began. */
  const reached = new Map<number, number>();
  for (const { call, from, entries } of byStart) {
    const began = from === 0 ? call.invocation.time : reached.get(from);
    if (began === undefined) continue;
    if (entries.length === 0) whole = Math.max(whole ?? 0, began);
    else for (const last of lastOf(entries)) reached.set(last + 1, Math.max(began, reached.get(last + 1) ?? 0));
  }
  return whole;
}
