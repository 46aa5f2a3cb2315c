/**
 * Most requests that follow each other with no durable write between them fail alike: the statements of a transaction,
 * or a row of reads. So does a statement that one step repeats. A few are tried, and more only between two that end
 * differently.
 */
import { isStatement } from '../../core/evidence/traffic.ts';
import { clients } from '../../nemesis/index.ts';
import type { FailureKind } from './failures.ts';
import { isDurable, type SeenSeam, stepOf } from './seams.ts';

export interface SampleGroup {
  /**
   * They are one statement, nothing of their step is durable yet, or their transaction is rolled back. Otherwise a read
   * whose error is swallowed would lose the rest of the work, so samples that hold say nothing of their neighbours.
   */
  readonly mayHoldAlike: boolean;
}

/** The first and the last of a group are always made. */
const membersLeast = 3;

/** The trials of one group get the same object. */
export function sampleGroupsIn(
  seams: readonly SeenSeam[],
): (seam: SeenSeam, kind: Pick<FailureKind, 'name'>) => SampleGroup | undefined {
  const neighbours = neighboursIn(seams);
  const sizes = Map.groupBy([...neighbours.values()], (group) => group);
  const repetitions = repetitionsIn(seams);
  const groups = new Map<string, SampleGroup>();
  return (seam, { name }) => {
    const row = name === 'lost-request' ? neighbours.get(seam) : undefined;
    const statement = repetitions.get(seam);
    const isRowEnough = row?.mayHoldAlike === true && (sizes.get(row)?.length ?? 0) >= membersLeast;
    if (statement === undefined || isRowEnough) return row;
    const key = `${name} ${statement}`;
    groups.set(key, groups.get(key) ?? { mayHoldAlike: true });
    return groups.get(key);
  };
}

/**
 * A key for each statement that a step repeats behind the same request, as a loop does. One that comes behind another
 * request has likely another place in the code, where its error may be handled in another way.
 */
function repetitionsIn(seams: readonly SeenSeam[]): ReadonlyMap<SeenSeam, string> {
  const textOf = (seam: SeenSeam | undefined): unknown => seam && [seam.to, seam.name, seam.view?.shape];
  const statementOf = (seam: SeenSeam): string => {
    const own = seams.slice(0, seams.indexOf(seam)).filter(({ from }) => from === seam.from);
    const before = seam.name.startsWith('COMMIT') ? own.filter((one) => isOfTransaction(one, seam)) : own.slice(-1);
    return JSON.stringify([
      stepOf(seam, seams)?.request,
      seam.from,
      seam.record?.effect,
      [...before, seam].map(textOf),
    ]);
  };
  const statements = seams.filter(({ record }) => record !== undefined && isStatement(record));
  const repeated = [...Map.groupBy(statements, statementOf)].filter(([, same]) => same.length >= membersLeast);
  return new Map(repeated.flatMap(([key, same]) => same.map((seam) => [seam, key] as const)));
}

const isOfTransaction = ({ record }: SeenSeam, commit: SeenSeam): boolean =>
  record?.transaction !== undefined && record.transaction === commit.record?.transaction;

function neighboursIn(seams: readonly SeenSeam[]): ReadonlyMap<SeenSeam, SampleGroup> {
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
export const gapMax = 12;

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
