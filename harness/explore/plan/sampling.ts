/**
 * Most requests that follow each other with no durable write between them fail alike: the statements of a transaction,
 * or a row of reads. So a few are tried, and more only between two that end differently.
 */
import { clients } from '../../../nemesis/index.ts';
import { isDurable, type SeenSeam } from './seams.ts';

export interface SampleGroup {
  /**
   * Nothing of its step is durable yet, or its transaction is rolled back as a whole. Otherwise a read whose error is
   * swallowed would lose the rest of the work, so samples that hold say nothing of their neighbours.
   */
  readonly mayHoldAlike: boolean;
}

/** The seams of one group share its object. */
export function sampleGroupsIn(seams: readonly SeenSeam[]): ReadonlyMap<SeenSeam, SampleGroup> {
  const groups = new Map<SeenSeam, SampleGroup>();
  const open = new Map<string, Map<string, SampleGroup>>();
  // After the first durable write, any role but the one that the step called may be at work for an earlier step.
  let early: string | undefined;
  let hasWritten: boolean = false;
  for (const seam of seams) {
    const { from, to, record } = seam;
    if (record === undefined) continue;
    if (from === clients) open.clear();
    if (from === clients || isDurable(record) || record.purpose !== 'work') {
      early = from === clients ? to : undefined;
      hasWritten ||= from !== clients;
      open.delete(from);
      continue;
    }
    const own = open.get(from) ?? new Map<string, SampleGroup>();
    const key = `${to} ${record.effect === 'none' || record.transaction}`;
    const group = own.get(key) ?? { mayHoldAlike: !hasWritten || from === early || record.effect !== 'none' };
    open.set(from, own.set(key, group));
    groups.set(seam, group);
  }
  return groups;
}

/** Between two samples that end alike, at most so many are left out. */
const gapMax = 12;

export interface Sampled<Member> {
  /** The next to be made. Absent: the sampling is complete. */
  readonly due?: Member;
  /** Those that can be left out. */
  readonly alike: readonly Member[];
}

/** `endOf` returns a text that is the same for equal ends, or `undefined` for an end that must not stand for others. */
export function sample<Member>(
  members: readonly Member[],
  isMade: (member: Member) => boolean,
  endOf: (member: Member) => string | undefined,
): Sampled<Member> {
  const between = (low: number, high: number): Sampled<Member> => {
    const first = members[low] as Member;
    const last = members[high] as Member;
    const due = [first, last].find((member) => !isMade(member));
    if (due !== undefined) return { due, alike: [] };
    const areAlike = endOf(first) !== undefined && endOf(first) === endOf(last);
    if (high - low < 2 || (areAlike && high - low <= gapMax + 1)) return { alike: members.slice(low + 1, high) };
    const middle = Math.floor((low + high) / 2);
    const before = between(low, middle);
    if (before.due !== undefined) return before;
    const after = between(middle, high);
    return { ...after, alike: [...before.alike, ...after.alike] };
  };
  return members.length === 0 ? { alike: [] } : between(0, members.length - 1);
}
