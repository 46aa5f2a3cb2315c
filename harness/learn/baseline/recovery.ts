/** Lets learning go on after a run without faults has failed. */

import { learningCalmMs } from '../../runs/index.ts';
import { isUnrepeatable, Unrepeatable } from '../instance/index.ts';
import type { LearningContext } from './clean-run.ts';
import { awaitCalm } from './waits.ts';

/** What a failed run has left must not count as the next one's. Resolves with whether the system is fit to go on. */
export async function forgetLastRun(context: LearningContext): Promise<boolean> {
  const { instance, changeLog } = context;
  if (instance.system.standIns.mistakes.length + instance.crashes.length > 0 || (await instance.settle())) return false;
  await awaitCalm(instance, learningCalmMs.cold);
  const changes = await changeLog.take();
  context.onForgotten?.(changes);
  return true;
}

/** Resolves with why the last run has failed. Throws the error again if learning can't go on. */
export async function recoverFrom(context: LearningContext, error: unknown): Promise<string> {
  if (!isUnrepeatable(error) || !(await forgetLastRun(context))) throw error;
  return error.message;
}

/** Leaves out those that fail, and adds why to `doubts`. Throws if the rest could not be judged. */
export async function withEach<Given, Made>(
  context: LearningContext,
  journeys: Iterable<Given>,
  doubts: string[],
  make: (journey: Given) => Promise<Made>,
): Promise<readonly Made[]> {
  const made: Made[] = [];
  for (const journey of journeys) {
    try {
      made.push(await make(journey));
    } catch (error) {
      if (!isUnrepeatable(error)) throw error;
      doubts.push(error.message);
      if (!(await forgetLastRun(context))) throw new Unrepeatable(doubts.join('; '));
    }
  }
  return made;
}
