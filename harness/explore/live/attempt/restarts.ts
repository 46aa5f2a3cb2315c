/**
 * A service that starts may register itself, or bind its queues. That is no effect of the trial that killed it. A
 * control finds it out: the service is restarted with no customer. Work that the trial had left was taken up at the
 * trial's own restart, so the control doesn't meet it.
 */

import type { Change } from '../../logic/index.ts';
import { carriesId, type NodeEnd } from '../system/index.ts';
import type { AttemptContext } from './types.ts';

export class RestartControl {
  readonly #roles = new Set<string>();

  /** The nodes whose restart may explain some of these changes. Each role is tried once. */
  suspects(context: AttemptContext, ends: readonly NodeEnd[], changes: readonly Change[]): readonly string[] {
    const { instance } = context;
    const { state, isAttached, restartsSlowly } = instance.system;
    if (!changes.some((change) => mayBeOfStart(context, change))) return [];
    return ends.flatMap(({ node, how }) => {
      const role = instance.roleOf(node);
      const mayKill = how === 'killed' || (how === 'crashed' && !isAttached && !restartsSlowly);
      if (!mayKill || state.stores.includes(role) || this.#roles.has(role)) return [];
      this.#roles.add(role);
      return node;
    });
  }

  /** `seen`: the changes of the trial. Resolves with whether it has learned something, and with the other changes. */
  async run(
    context: AttemptContext,
    node: string,
    seen: readonly Change[],
  ): Promise<{ readonly hasLearned: boolean; readonly others: readonly Change[] }> {
    const { instance, changeLog } = context;
    await instance.system.kill(node);
    await instance.settle();
    const changes = await changeLog.read();
    changeLog.close();
    const own = changes.filter(
      (change) => mayBeOfStart(context, change) && seen.some(({ table }) => table === change.table),
    );
    for (const change of own)
      changeLog.idle.learn(change, `a start of ${instance.roleOf(node)} changes it`, 'at a start');
    return { hasLearned: own.length > 0, others: changeLog.idle.without(changes) };
  }
}

const mayBeOfStart = ({ masks, rulings }: AttemptContext, change: Change): boolean =>
  !masks.isWritten(change.table) &&
  !rulings.isNamed(change.table) &&
  !carriesId(change) &&
  masks.effectsOf([change]).length > 0;
