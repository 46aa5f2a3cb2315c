/** The attempts in which two actors overlap. `../races/` schedules them. */
import { answerOf, hasFailed } from '../../../../../checkers/effects/index.ts';
import type { Overlap, Schedule } from '../../../../plan/index.ts';
import type { Injected } from '../inject.ts';
import { visitWithOverlap } from '../races/awaited.ts';
import { visitInRace } from '../races/visit.ts';
import { ordersOf, scheduleOf } from '../types.ts';
import type { AttemptKind } from './kind.ts';

/** One write of the journey waits for a worker. */
export const overlap: AttemptKind = {
  isFor: ({ trial }) => trial?.overlap !== undefined,
  visit: ({ instance }, { learned, trial, silentMs }) =>
    visitWithOverlap({ ...(trial?.overlap as Overlap), instance, learned, isPatient: silentMs !== undefined }),
};

/** The harness sends a request of the journey beside another, as in a double click. */
export const repeatedRequest: AttemptKind = {
  isFor: (attempt) => scheduleOf(attempt)?.race.repeated !== undefined,
  async visit(context, attempt) {
    const raced = unrestored(
      await visitInRace(context.instance, attempt.learned, scheduleOf(attempt) as Schedule, attempt),
    );
    const isShifted = answerOf(raced.visit.steps) !== ordersOf(context, attempt)?.setUp;
    return isShifted ? { missed: 'it came at another step of the journey', ...raced } : raced;
  },
  isReadBack: false,
  isCheckedAgain: false,
  mayEndNodes: true,
};

/** The two actors of a `t.race`. */
export const declaredRace: AttemptKind = {
  isFor: (attempt) => scheduleOf(attempt) !== undefined,
  async visit({ instance, sameStart }, attempt) {
    const raced = await visitInRace(instance, attempt.learned, scheduleOf(attempt) as Schedule, attempt);
    return sameStart.obstacle === undefined ? raced : unrestored(raced);
  },
  isReadBack: false,
  isCheckedAgain: false,
  isRestored: true,
};

/**
 * Both actors may fail, as after a deadlock. But without a restore, an earlier schedule may have taken the last seat,
 * and then this one has tested nothing.
 */
const unrestored = (raced: Injected): Injected =>
  raced.played?.told.every(hasFailed) ? { ...raced, missedIfExpected: 'neither of the two succeeded' } : raced;
