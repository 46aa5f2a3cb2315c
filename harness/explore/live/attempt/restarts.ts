/**
 * A service that starts may register itself, or bind its queues. That is no effect of the trial that killed it. A
 * control finds it out: the service is restarted with no customer. Work that the trial had left was taken up at the
 * trial's own restart, so the control doesn't meet it.
 */

import type { Change } from '../../../baseline/index.ts';
import { carriesId, type NodeEnd } from '../../../baseline/index.ts';
import { recordLate } from './late.ts';
import type { AttemptContext, Outcome } from './types.ts';

export class RestartControl {
  readonly #roles = new Set<string>();

  /** Resolves with whether a restart explains some changes of this attempt. They are not compared from then on. */
  async learnsFrom(context: AttemptContext, { ends, changes }: Outcome): Promise<boolean> {
    let hasLearned = false;
    for (const node of this.#suspects(context, ends, changes))
      if (await context.recorder.timesheet.during('control', () => this.#restart(context, node, changes)))
        hasLearned = true;
    return hasLearned;
  }

  /** The nodes whose restart may explain some of these changes. Each role is tried once. */
  #suspects(context: AttemptContext, ends: readonly NodeEnd[], changes: readonly Change[]): readonly string[] {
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

  /** `seen`: the changes of the trial. */
  async #restart(context: AttemptContext, node: string, seen: readonly Change[]): Promise<boolean> {
    const { instance, changeLog } = context;
    await instance.system.kill(node);
    await instance.settle();
    const changes = await changeLog.take();
    const own = changes.filter(
      (change) => mayBeOfStart(context, change) && seen.some(({ table }) => table === change.table),
    );
    for (const change of own)
      changeLog.idle.learn(change, `a start of ${instance.roleOf(node)} changes it`, 'at a start');
    recordLate(context, changeLog.asLate(changeLog.idle.without(changes)));
    return own.length > 0;
  }
}

const mayBeOfStart = ({ masks, rulings }: AttemptContext, change: Change): boolean =>
  !masks.isWritten(change.table) &&
  !rulings.isNamed(change.table) &&
  !carriesId(change) &&
  masks.effectsOf([change]).length > 0;
