/** Asks `invariants.sql` about the last read of the stores. */
import type { Observation } from '../../../../checkers/effects/index.ts';
import type { CheckOutcome } from '../../../../core/evidence/journeys.ts';
import { UsageError } from '../../../config/index.ts';
import type { Visit } from '../../../customers/index.ts';
import { type Breakage, Halt, type RowScope } from '../../../learn/index.ts';
import type { Snapshot } from '../../../system/index.ts';
import type { AttemptContext } from './types.ts';

type Context = Pick<AttemptContext, 'invariants' | 'changeLog'>;

/** A query that fails only now, as on a table that has grown too large, must not cost the findings so far. */
export async function allBrokenSince(
  { invariants, changeLog }: Context,
  before: Snapshot,
  scope?: RowScope,
): Promise<readonly Breakage[]> {
  try {
    return (await invariants?.brokenBetween(before, changeLog.latest, scope)) ?? [];
  } catch (error) {
    throw error instanceof UsageError ? new Halt(error.problem.happened) : error;
  }
}

const hasIdOf = (ids: Visit['ids'], row: string): boolean => ids.values().some((id) => row.includes(id));

const merged = (all: readonly Breakage[]): Breakage | undefined =>
  all[0] && {
    failedCheck: all.map(({ failedCheck }) => failedCheck).join('; '),
    brokenRows: all.flatMap(({ brokenRows }) => brokenRows),
  };

/** What the journey's check says comes first. */
export function withCheck(
  check: CheckOutcome | undefined,
  broken: Breakage | undefined,
): Pick<Observation, 'failedCheck' | 'brokenRows'> {
  const failures = [check?.is === 'failed' ? check.message : [], broken?.failedCheck ?? []].flat();
  return { failedCheck: failures.length === 0 ? undefined : failures.join('; '), brokenRows: broken?.brokenRows };
}

/** Those that have got a row since `before`, unless that has only the id of an earlier customer. */
export async function brokenSince(
  context: Context,
  before: Snapshot,
  ids: Visit['ids'] = new Map(),
): Promise<Breakage | undefined> {
  const isOfOther = (row: string): boolean => context.changeLog.ownerOfText(row) !== undefined && !hasIdOf(ids, row);
  return merged(await allBrokenSince(context, before, { isOfOther, ids }));
}

/** For a customer after whom others have come: a row with one of its ids, or with none if it had `failedCheck`. */
export async function stillBroken(
  context: Context,
  { ids }: Visit,
  failedCheck?: string,
): Promise<Breakage | undefined> {
  const { changeLog } = context;
  const without = (isOfOther: (row: string) => boolean): Promise<readonly Breakage[]> =>
    allBrokenSince(context, changeLog.first, { isOfOther, ids });
  const own = await without((row) => !hasIdOf(ids, row));
  const ownerless = await without((row) => changeLog.ownerOfText(row) !== undefined);
  const isOwn = (one: Breakage): boolean => own.some((other) => other.failedCheck === one.failedCheck);
  return merged([...own, ...ownerless.filter((one) => !isOwn(one) && failedCheck?.includes(one.failedCheck))]);
}
