/**
 * A service that starts may register itself, and a new leader raises a token. Neither is an effect of a customer. A
 * control finds such changes: the same disturbance with no customer.
 */

import { type Change, hasBalance, namesQuantity } from '../../../checkers/effects/index.ts';
import { type Row, rowsThatMayHave, type Snapshot } from '../../system/index.ts';
import { changesBetween } from '../effects/index.ts';
import { carriesId, type Instance } from '../instance/index.ts';
import type { LearningContext } from './clean-run.ts';

export interface Disturbance {
  readonly does: 'kill' | 'pause';
  readonly node: string;
  /** How long a pause lasts. Default: a horizon. */
  readonly forMs?: number;
}

/** What a customer writes, or what the user has ruled on, is always compared. */
export function mayBeSideEffect(context: LearningContext, change: Change): boolean {
  const { masks, rulings } = context;
  if (rulings.isNamed(change.table) || carriesId(change) || masks.effectsOf([change]).length === 0) return false;
  return !masks.isWritten(change.table) || isLikeFirstStart(context, change);
}

/**
 * Customers write no such row, and there was one before the first of them. A recovery job that repeats their work at
 * each start had nothing to do then.
 */
function isLikeFirstStart({ masks, changeLog }: LearningContext, change: Change): boolean {
  const words = change.is === 'added' && change.kind === 'rows' ? masks.words.unusualIn(change) : [];
  if (words.length === 0 || hasBalance(change) || [...change.cells.keys()].some(namesQuantity)) return false;
  const table = changeLog.first.tables.find(({ name }) => name === change.table);
  const isAlike = (row: Row): boolean => words.every(([column, value]) => row[column] === value);
  return table !== undefined && rowsThatMayHave(table, words[0]?.[1] ?? '').some(isAlike);
}

/**
 * Resolves with whether the disturbance alone explains some of the changes in `seen`. From then on they are listed, and
 * not compared. The system must be quiet. The change log is read, but not closed.
 */
export async function learnSideEffects(
  context: LearningContext,
  { does, node, forMs }: Disturbance,
  seen: readonly Change[],
): Promise<boolean> {
  if (!seen.some((change) => mayBeSideEffect(context, change))) return false;
  const { instance, changeLog } = context;
  const role = instance.roleOf(node);
  const tables = new Set(seen.map(({ table }) => table));
  const cause = `${does === 'kill' ? 'a start of' : 'a takeover in'} ${role}`;
  // By now another node may lead.
  const nodes = does === 'kill' ? [node] : instance.system.nodes.flatMap((one) => (one.role === role ? one.name : []));
  let hasLearned: boolean = false;
  await changeLog.read();
  const earlier: Snapshot[] = [];
  const turns = [...nodes];
  for (const [turn, name] of turns.entries()) {
    const hadLearned = hasLearned;
    earlier.push(changeLog.latest);
    await (does === 'kill' ? instance.system.kill(name) : pause(instance, name, forMs));
    await instance.settle();
    await changeLog.read();
    // A second turn may give a lock back to its first owner, so both turns together look different from each.
    const changes = earlier.flatMap((before) => changesBetween(before, changeLog.latest));
    for (const change of changeLog.noise.without(changes)) {
      if (!tables.has(change.table) || !mayBeSideEffect(context, change)) continue;
      changeLog.noise.learn(
        change,
        context.masks.isWritten(change.table) ? `only the rows that ${cause} adds` : `${cause} changes it`,
        'at a start',
      );
      hasLearned = true;
    }
    // A node that didn't lead at its turn may lead now. Only its next pause gives the lease back to the first owner.
    if (hasLearned && !hadLearned) turns.push(...nodes.slice(0, turn));
  }
  return hasLearned;
}

async function pause({ system }: Instance, node: string, forMs = system.settler.horizonMs): Promise<void> {
  await system.whilePaused(node, () => system.clock.sleep(forMs, system.signal));
  system.settler.activity.markChanged();
}
