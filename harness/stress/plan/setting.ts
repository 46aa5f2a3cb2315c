/** What steps are made from. */
import type { Deployment, Run } from '../../run/index.ts';
import type { AttemptContext, Rehearsal } from '../../scheduler/index.ts';

export interface Setting extends Pick<AttemptContext, 'instance' | 'journeys'> {
  readonly run: Run;
  readonly deployment: Deployment;
  readonly rehearsal: Rehearsal;
}
