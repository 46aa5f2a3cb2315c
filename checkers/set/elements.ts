/**
 * Finds for each element of a set when it was first known, the last read that shows it and the last read that doesn't.
 *
 * `findLastAbsent` goes through the reads from the last to the first. An element stays a candidate while every read so
 * far shows it. The first read that doesn't show it is the one wanted. Each read costs its own length plus the number
 * of candidates it removes, so the total time is linear in the number of values read.
 */

import { defined } from '../../core/util/defined.ts';
import { mayHaveHappened, type RecordedCall } from '../evidence/index.ts';
import { canonical } from '../models/canonical.ts';

export interface SetRead {
  readonly call: RecordedCall;
  readonly values: readonly unknown[];
  readonly names: ReadonlySet<string>;
  readonly beganAt: number;
  readonly endedAt: number;
}

export interface Element {
  readonly value: unknown;
  /** All calls that added it, whatever their outcome. */
  readonly additions: readonly RecordedCall[];
  readonly acknowledged: boolean;
  /** A `remove` took effect or may have, so the element's absence proves nothing. */
  readonly removed: boolean;
  /** When its addition was acknowledged or the first read that shows it ended, whichever came first. */
  readonly knownAt?: number;
  /** The read that ended first, among those that show the element. */
  readonly firstPresent?: SetRead;
  /** The read that ended last, among those that show the element. */
  readonly lastPresent?: SetRead;
  /** The read that began last, among those that began after the element was known and don't show it. */
  readonly lastAbsent?: SetRead;
}

interface Draft {
  value: unknown;
  additions: RecordedCall[];
  removed: boolean;
  knownAt: number;
  firstPresent?: SetRead;
  lastPresent?: SetRead;
  lastAbsent?: SetRead;
}

export function elementsOf(calls: readonly RecordedCall[], reads: readonly SetRead[]): readonly Element[] {
  const drafts = new Map<string, Draft>();
  const draftOf = (name: string, value: unknown): Draft => {
    const draft = drafts.get(name) ?? { value, additions: [], removed: false, knownAt: Number.POSITIVE_INFINITY };
    drafts.set(name, draft);
    return draft;
  };
  for (const call of calls) {
    const { f, value } = call.invocation;
    if (f === 'add') {
      const draft = draftOf(canonical(value), value);
      draft.additions.push(call);
      if (call.completion?.type === 'ok') draft.knownAt = Math.min(draft.knownAt, call.completion.time);
    } else if (f === 'remove' && mayHaveHappened(call)) draftOf(canonical(value), value).removed = true;
  }
  for (const read of reads) {
    for (const value of read.values) {
      const draft = draftOf(canonical(value), value);
      draft.knownAt = Math.min(draft.knownAt, read.endedAt);
      if (draft.firstPresent === undefined || read.endedAt < draft.firstPresent.endedAt) draft.firstPresent = read;
      if (draft.lastPresent === undefined || draft.lastPresent.endedAt < read.endedAt) draft.lastPresent = read;
    }
  }
  findLastAbsent(drafts, reads);
  return [...drafts.values()].map(finish);
}

function findLastAbsent(drafts: ReadonlyMap<string, Draft>, reads: readonly SetRead[]): void {
  const latestFirst = [...reads].sort((a, b) => b.beganAt - a.beganAt);
  let candidates = new Set(drafts.keys());
  for (const read of latestFirst) {
    if (candidates.size === 0) return;
    const kept = new Set<string>();
    for (const name of read.names) if (candidates.has(name)) kept.add(name);
    if (kept.size === candidates.size) continue;
    for (const name of candidates) {
      const draft = drafts.get(name);
      if (!kept.has(name) && draft !== undefined && read.beganAt > draft.knownAt) draft.lastAbsent = read;
    }
    candidates = kept;
  }
}

function finish({ value, additions, removed, knownAt, firstPresent, lastPresent, lastAbsent }: Draft): Element {
  return {
    value,
    additions,
    acknowledged: additions.some(({ completion }) => completion?.type === 'ok'),
    removed,
    ...(Number.isFinite(knownAt) ? { knownAt } : {}),
    ...defined({ firstPresent, lastPresent, lastAbsent }),
  };
}
