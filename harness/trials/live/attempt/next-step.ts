/**
 * Decides after each look whether an attempt is over. A quiet system may still have timers, but to wait for them each
 * time would take five times as long. So: stop if the state is expected; otherwise age the data; otherwise wait.
 */

import { isOpen, type JudgedEnding } from '../../../../checkers/effects/index.ts';
import { noteAfterMs, type Waited } from '../../../runs/index.ts';

export interface Look extends Pick<Waited, 'calmMs' | 'isHorizonOver' | 'isTorn'> {
  /** Absent: the state is expected. */
  readonly finding: Pick<JudgedEnding, 'isFinal' | 'ruling' | 'hasFailedCheck' | 'with' | 'without'> | undefined;
  /** A lock without an end is still held. A reaper may release it. */
  readonly keepsLock?: boolean;
  /** The system never became quiet. */
  readonly isBusy: boolean;
  /**
   * The look has not waited for the pollers whose tables no request has touched. A state that a run without faults
   * ends in has no work for them, but this one may, as through a trigger or a join.
   */
  readonly mayFeedPollers: boolean;
  /** The user's own code went wrong. */
  readonly hasMistake: boolean;
  /** The attempt is watched for the whole horizon, whatever the state is. */
  readonly isWatched: boolean;
  /**
   * The customer has stopped early. Fault-free work pauses for longer than the system has been calm, or it may
   * wait in a queue that is not read.
   */
  readonly mayHaveLateWork: boolean;
  readonly mayAge: boolean;
  /** The same ending has outlasted a horizon in an earlier attempt. */
  readonly isKnownToLast: boolean;
}

/** `lasted`: done, after the state has stayed as it is for long enough. */
export type NextStep = 'done' | 'lasted' | 'look again' | 'age' | 'wait';

export function nextStep(look: Look): NextStep {
  if (look.isBusy) return 'done';
  if (look.isTorn || look.mayFeedPollers) return 'look again';
  if (look.hasMistake) return 'done';
  if (look.isWatched) return look.isHorizonOver ? 'lasted' : 'wait';
  // A customer who has stopped early may have left work on a timer, for which the next trial would get the blame.
  if (!mayStillChange(look.finding) && !look.keepsLock)
    return look.mayHaveLateWork && !look.isHorizonOver ? 'wait' : 'done';
  if (look.mayAge) return 'age';
  if (look.isHorizonOver) return 'lasted';
  return look.isKnownToLast && look.calmMs >= noteAfterMs ? 'lasted' : 'wait';
}

function mayStillChange(finding: Look['finding']): boolean {
  if (!isOpen(finding) || finding.isFinal) return false;
  // Otherwise the state is right, and only what the customer was told is not.
  return finding.hasFailedCheck || finding.with.length + finding.without.length > 0;
}
