/** What a command's failure means if it has ended while a node that was killed is still starting. */
import { areSameState, type Baseline, withoutPolls } from '../../../../../checkers/effects/index.ts';
import type { TrafficRecord } from '../../../../../core/evidence/index.ts';
import { isRead, type ToldStep } from '../../../../../core/evidence/steps.ts';

export interface Restart {
  /** The nodes that were killed, and don't listen yet. */
  readonly starting: readonly string[];
  /** How many the trial has. */
  readonly faults: number;
  readonly steps: readonly ToldStep[];
  /** The records of the command's requests. */
  readonly answers: readonly Pick<TrafficRecord, 'to' | 'responseDigest'>[];
}

/** It has given up at an answer that had not changed. One that stops at a new answer has failed because of that. */
export function hasPolledInVain({ starting, steps, answers }: Restart): boolean {
  const [last, before] = steps.toReversed();
  const [final, earlier] = answers.toReversed();
  if (starting.length === 0 || last === undefined || !isRead(last.name) || before?.name !== last.name) return false;
  return last.outcome !== 'ok' || final?.responseDigest === earlier?.responseDigest;
}

/**
 * A refused connection leaves no record, so the harness adds the missing step. It adds only a read, and repeats only
 * one without effects. Otherwise the judge would allow a write that the customer never sent, or the loss of answered
 * work.
 */
export function refusedReadIn(
  { starting, steps, answers, faults }: Restart,
  usual: Pick<Baseline, 'steps' | 'states'>,
): ToldStep | undefined {
  const last = steps.at(-1);
  // After two faults, the first may have spoilt the last answer.
  if (faults !== 1 || last?.outcome !== 'ok' || !starting.includes(answers.at(-1)?.to ?? '')) return undefined;
  const made = withoutPolls(steps).length;
  const [before = [], after = []] = usual.states.slice(made - 1);
  const name = isRead(last.name) && areSameState(before, after) ? last.name : usual.steps[made]?.name;
  return name !== undefined && isRead(name) ? { name, outcome: 'no answer', attempts: 1 } : undefined;
}
