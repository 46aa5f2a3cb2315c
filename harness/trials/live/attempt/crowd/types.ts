/** What an attempt with many customers is given, and what it yields. */
import type { PlacedFailure } from '../../../../../core/evidence/exploration.ts';
import type { ToldStep } from '../../../../../core/evidence/steps.ts';
import type { NodeEnd } from '../../../../learn/index.ts';
import type { Entry } from '../../../verdict/index.ts';
import type { Attempt, AttemptContext } from '../types.ts';
import type { Crowd } from './crowd.ts';
import type { Observer } from './effects/index.ts';
import type { CrowdLook } from './judge.ts';

export interface CrowdAttempt {
  readonly purpose: Entry<'crowded'>['purpose'];
  readonly hasFaults: boolean;
  /** It also waits for the repair of what is only to review. */
  readonly isPatient?: boolean;
  /** It watches for these sorts of harm for as long as the system's timers take. See `sortOf`. */
  readonly awaits?: readonly string[];
  /** For the report. */
  readonly trial?: string;
  /** Lets the customers come. They must have ended, and every fault be healed, when it resolves. */
  play(crowd: Crowd, context: AttemptContext): Promise<readonly PlayedFault[]>;
}

export interface PlayedFault {
  readonly id: string;
  /** Its trial in a group, and otherwise what repeats it. */
  readonly name: string;
  readonly failure: PlacedFailure;
  /** The one at whom it was aimed. */
  readonly customer?: string | undefined;
  /** Why it had no effect. */
  readonly missed?: string | undefined;
  /** Its customer came too late for a shared kill or pause, or to another node. Another group may do better. */
  readonly isPassedOver?: boolean;
  /** It has waited for the system to recover, in vain. */
  readonly hasLasted?: boolean;
}

export interface CrowdOutcome {
  readonly crowd: Crowd;
  readonly faults: readonly PlayedFault[];
  readonly beganMs: number;
  /** When its customers had ended, and when their work had, except what a queue held beyond the horizon. */
  readonly playedMs: number;
  readonly workedMs: number;
  readonly ends: readonly NodeEnd[];
  /** By customer: whose its later changes are. A group gives its trial to each one that it clears. */
  readonly owners: ReadonlyMap<string, { -readonly [Key in keyof Attempt]: Attempt[Key] }>;
  /** With what controls have learned by now. */
  judge(): CrowdLook;
  /** By the last read of the stores. Others may have come since, so only what it says of `customers` holds. */
  judgeNow(): CrowdLook;
}

/** What single customers have shown that a crowd is judged by. */
export interface Crowding {
  readonly observer: Observer;
  /** All that they were told, with each answer to a poll. */
  readonly usualSteps: readonly ToldStep[];
  /** As `table.column`: what is the same for single customers, and varies in a crowd. */
  readonly varying: Set<string>;
}
