/** What a command's failure means if it has ended while a node that was killed is still starting. */
import { withoutPolls } from '../../../../../checkers/effects/index.ts';
import type { TrafficRecord } from '../../../../../core/evidence/index.ts';
import { isRead, type ToldStep } from '../../../../../core/evidence/steps.ts';

export interface Restart {
  /** The nodes that were killed, and don't listen yet. */
  readonly starting: readonly string[];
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
 * A refused connection leaves no record, so the step is missing. Only a read is made up for it: an unanswered write
 * would allow effects that nobody has asked for.
 */
export function refusedReadIn({ starting, steps, answers }: Restart, usual: readonly ToldStep[]): ToldStep | undefined {
  const last = steps.at(-1);
  if (last?.outcome !== 'ok' || !starting.includes(answers.at(-1)?.to ?? '')) return undefined;
  const name = isRead(last.name) ? last.name : usual[withoutPolls(steps).length]?.name;
  return name !== undefined && isRead(name) ? { name, outcome: 'no answer', attempts: 1 } : undefined;
}
