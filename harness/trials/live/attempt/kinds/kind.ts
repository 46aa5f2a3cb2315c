import type { Ageing } from '../ageing.ts';
import type { HeldWork } from '../held/index.ts';
import type { Injected } from '../inject.ts';
import type { Task } from '../task.ts';
import type { Attempt, AttemptContext } from '../types.ts';

/** What sets some attempts apart from the others. */
export interface AttemptKind {
  isFor(attempt: Attempt): boolean;
  /** Asks for the attempts that must come before each trial of this kind. Returns why they had no effect. */
  leadIn?(context: AttemptContext, attempt: Attempt): Task<string | undefined>;
  /** Lets the customer make the journey. Every fault must be healed when it resolves. */
  visit(context: AttemptContext, attempt: Attempt, ageing: Ageing, held: HeldWork): Promise<Injected>;
  /** Absent: the customer's reads are sent again after a trial. */
  readonly isReadBack?: false;
  /** Absent: the journey's check is asked again at the end of the exploration. */
  readonly isCheckedAgain?: false;
  /** A step that has got no answer is sent a second time. */
  readonly isTriedAgain?: true;
  /** `visit` arms the faults of its trial, and so leaves their records. */
  readonly armsFaults?: true;
  /** The stores are restored afterwards. */
  readonly isRestored?: true;
  /** Also outside a trial, it does something that a service may not survive. */
  readonly mayEndNodes?: true;
}
