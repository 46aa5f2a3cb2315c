/** After faults, several customers at once must be served as they were before. A single one may miss what is broken. */
import { isOpen } from '../../../../baseline/index.ts';
import type { CrowdAttempt, Task } from '../../attempt/index.ts';
import type { Lane } from '../lane.ts';
import { makeAndLook, recordCrowd } from './harms.ts';
import { outlastTrials, remarkOn } from './loads.ts';

/** Unless it `isLast`, kills follow, which would end the timers of earlier faults. */
export async function* checkAsBefore(lane: Lane, isLast: boolean): Task {
  const { instances, recorder, load, rehearsed } = lane;
  if (!isLast) await outlastTrials(lane);
  if (load === undefined || rehearsed === undefined || rehearsed.obstacle?.hasFixtures) return;
  const untilMs = recorder.nowMs + load.recoverWithinMs;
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
