/** What steps are made from. */
import type { Deployment, Run } from '../../run/index.ts';
import type { AttemptContext, Rehearsal } from '../../scheduler/index.ts';

export interface Setting extends Pick<AttemptContext, 'instance' | 'journeys'> {
  readonly run: Run;
  readonly deployment: Deployment;
  readonly rehearsal: Rehearsal;
}

/** A replay finds the trials of its schedule among all that are possible. */
export const isWholePlan = ({ config, isReplay }: Run): boolean => config.isAll === true || isReplay === true;
