/** A pause, with a second fault at a write that only the pause causes. */
import type { Failure } from '../../../../../nemesis/aimed/index.ts';
import { occurrencesAt, type PlannedFailure, type PlannedTrial } from '../../../../plan/index.ts';
import { awaitFault } from '../inject.ts';
import type { AttemptKind } from './kind.ts';
import { pause } from './pause.ts';

export const afterPause: AttemptKind = {
  isFor: (attempt) => pause.isFor(attempt) && attempt.trial?.compensations !== undefined,
  async visit(context, attempt, ageing, held) {
    const { system, seams, roleOf } = context.instance;
    const pair = attempt.trial as PlannedTrial;
    const second = pair.planned[1] as PlannedFailure;
    const armed = system.arm(
      second.kind.failure as Failure,
      occurrencesAt(second, seams, roleOf),
      second.nemesis?.name,
    );
    const progress = { hasEnded: false, hadNoAnswer: false };
    const trial = { ...pair, name: pair.name.split(' + ', 1).join() };
    const [paused, missed] = await Promise.all([
      pause.visit(context, { ...attempt, trial }, ageing, held).finally(() => {
        progress.hasEnded = true;
      }),
      awaitFault(system, armed, second, attempt.learned.pauseMs, progress, {
        age: ageing.ofNewRows,
        waitMs: attempt.hasMissedCompensation ? system.settler.horizonMs : 0,
      }),
    ]);
    return { ...(missed && { missed }), ...paused, faults: [...(paused.faults ?? []), armed.id] };
  },
};
