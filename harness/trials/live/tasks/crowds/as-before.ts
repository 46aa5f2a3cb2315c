/** After faults, several customers at once must be served as they were before. A single one may miss what is broken. */
import { isOpen } from '../../../../../checkers/effects/index.ts';
import { type Check, timersMsIn } from '../../../verdict/index.ts';
import type { CrowdAttempt, Task } from '../../attempt/index.ts';
import type { Lane } from '../lane.ts';
import { probeSuspects } from '../suspects.ts';
import { makeAndLook, recordCrowd } from './harms.ts';
import { outlastTrials, remarkOn } from './loads.ts';

export async function* checkAsBefore(lane: Lane, { isLast, isInterim }: Extract<Check, { is: 'as before' }>): Task {
  const { instances, recorder, load, rehearsed } = lane;
  if (!isLast && !isInterim) {
    // Other lanes may take all kills meanwhile. Then this wait is the last one, which must follow a served customer.
    if (lane.options.isTaken !== undefined) yield* probeSuspects(lane, instances.journeys);
    // The kills that follow would end the timers of earlier faults.
    await outlastTrials(lane);
    await lane.unserved.beforeKills(lane);
  }
  if (load === undefined || rehearsed === undefined || rehearsed.obstacle?.hasFixtures) return;
  // Customers may be well, but an orchestrator would send none to such a node.
  await instances.open();
  const unhealthy = await load.whyUnhealthy();
  if (unhealthy !== undefined) recorder.doubt(`after the faults, ${unhealthy}`, 'any trial');
  if (unhealthy !== undefined && !isLast && instances.options.canReset) return void (yield 'reset');
  const untilMs = recorder.nowMs + Math.max(load.recoverWithinMs, timersMsIn(recorder.log));
  for (let made = 1; ; made += 1) {
    const play: CrowdAttempt['play'] = async (crowd) => {
      if (isLast && made === 1) await load.after(crowd);
      await crowd.together(rehearsed.size, instances.journeys);
      return [];
    };
    const crowded = yield* makeAndLook(lane, { purpose: 'control', hasFaults: false, play }, '');
    // A pool may have a broken connection for each of the next few customers. They may be turned away, but not harmed.
    recordCrowd(lane, 'control', crowded, { harms: crowded.harms.filter(({ ending }) => isOpen(ending)) });
    remarkOn(lane, crowded);
    const complaint = crowded.look.customers.find(({ customer }) => customer.complaint)?.customer.complaint;
    if (complaint === undefined) return;
    if (made < 3 || (recorder.nowMs < untilMs && crowded.harms.length === 0)) continue;
    recorder.doubt(`after the faults, some customers are no longer served as before: ${complaint.text}`, 'any trial');
    return void (instances.options.canReset && (yield 'reset'));
  }
}
