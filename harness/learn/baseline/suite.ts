/**
 * Finds out by experiment whether the tests of a suite build on each other. If one fails alone, and the whole command
 * passes, that command is the journey. Otherwise the test is just broken, and each stays a journey of its own.
 */
import type { JourneySource } from '../../customers/index.ts';
import { isUnrepeatable, Unrepeatable } from '../instance/index.ts';
import type { LearningContext, RunMode } from './clean-run.ts';
import { type Learning, learn } from './learn.ts';
import { forgetLastRun } from './recovery.ts';

class TestFailed extends Error {}

export async function learnSource(
  context: LearningContext,
  { journeys, suite }: Pick<JourneySource, 'journeys' | 'suite'>,
  notice: (text: string) => void,
): Promise<Learning> {
  if (!suite?.mayBeWhole) return learn(context, journeys);
  const apart = await learnUnlessFailing(context, journeys, ['cold', 'plain']);
  if (typeof apart !== 'string') return apart;
  // Its first run may meet what the single tests have left.
  const whole = await learnUnlessFailing(context, [suite.name], ['plain']).catch((error: unknown) => {
    if (isUnrepeatable(error)) return error.message;
    throw error;
  });
  if (typeof whole === 'string') return learn(context, journeys);
  notice(`all tests are one journey, ${suite.name}, since they pass together and ${apart} fails alone`);
  return whole;
}

/** Resolves with the name of the first that fails in such a run. Then nothing of what was learned is left. */
async function learnUnlessFailing(
  context: LearningContext,
  names: readonly string[],
  modes: readonly RunMode[],
): Promise<Learning | string> {
  const { masks, changeLog } = context;
  const undo = [masks.adopt(masks.lessons), changeLog.noise.adopt(changeLog.noise.lessons)];
  const onVisit: LearningContext['onVisit'] = (visit, mode) => {
    const { failedExit, firstError, mistake, subject } = visit;
    // A test that lacks an earlier one's variable fails before its first request.
    if (failedExit && (firstError ?? mistake) && modes.includes(mode) && !masks.isIgnored(failedExit.name))
      throw new TestFailed(subject.title);
    context.onVisit?.(visit, mode);
  };
  try {
    return await learn({ ...context, onVisit }, names);
  } catch (error) {
    for (const one of undo) one();
    if (!(error instanceof TestFailed)) throw error;
    const [mistake = 'the system has not recovered from that'] = context.instance.system.standIns.mistakes;
    if (!(await forgetLastRun(context))) throw new Unrepeatable(`${error.message} fails without faults: ${mistake}`);
    return error.message;
  }
}
