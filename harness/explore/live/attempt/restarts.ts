/**
 * Decides when the control of `learnSideEffects` is due: after a trial that has restarted or paused a node. Work that
 * the trial had left was taken up within the trial, so the control doesn't meet it.
 */

import { type Disturbance, learnSideEffects, mayBeSideEffect } from '../../../baseline/index.ts';
import { readLateChanges } from './late.ts';
import type { AttemptContext, Outcome } from './types.ts';

export class RestartControl {
  /** Each role is restarted once, and paused once. */
  readonly #tried = new Set<string>();

  /** Resolves with whether a control explains some changes of this attempt. They are not compared from then on. */
  async learnsFrom(context: AttemptContext, outcome: Outcome): Promise<boolean> {
    const { changes } = outcome;
    if (!changes.some((change) => mayBeSideEffect(context, change))) return false;
    for (const disturbance of disturbancesIn(context, outcome)) {
      const key = `${disturbance.does} ${context.instance.roleOf(disturbance.node)}`;
      if (this.#tried.has(key)) continue;
      this.#tried.add(key);
      const hasLearned = await context.recorder.timesheet.during('control', () =>
        learnSideEffects(context, disturbance, changes),
      );
      await readLateChanges(context);
      if (hasLearned) return true;
    }
    return false;
  }
}

function disturbancesIn({ instance }: AttemptContext, { ends, paused }: Outcome): readonly Disturbance[] {
  const { state, isAttached, restartsSlowly } = instance.system;
  const restarts = ends.flatMap(({ node, how }): Disturbance | [] => {
    const mayKill = how === 'killed' || (how === 'crashed' && !isAttached && !restartsSlowly);
    return mayKill && !state.stores.includes(instance.roleOf(node)) ? { does: 'kill', node } : [];
  });
  // The end of a leader leads to a takeover too, but only once its lease is over. A restart doesn't wait for that.
  const takeovers = restarts.flatMap(({ node }): Disturbance | [] =>
    !restartsSlowly && instance.nodesOf(instance.roleOf(node)) > 1 ? { does: 'pause', node } : [],
  );
  return [...restarts, ...(paused === undefined ? takeovers : [paused])];
}
