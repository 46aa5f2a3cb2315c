/** What steps are made from. */
import type { Deployment, Run } from '../../../runs/index.ts';
import type { AttemptContext, Rehearsal } from '../../../trials/index.ts';

export interface Setting extends Pick<AttemptContext, 'instance' | 'journeys'> {
  readonly context: AttemptContext;
  readonly run: Run;
  readonly deployment: Deployment;
  readonly rehearsal: Rehearsal;
  /**
   * Which ones a further lane plans. The first lane must have each of them too, and a link that no customer uses may
   * look idle to one lane and not to another.
   */
  readonly storms?: 'none' | 'of customers' | undefined;
}

/** A replay finds the trials of its schedule among all that are possible. */
export const isWholePlan = ({ config, isReplay }: Run): boolean => config.isAll === true || isReplay === true;
