/** What steps are made from. */
import type { NemesisContext, PlannedFault } from '../../../../nemesis/index.ts';
import type { Instance, Learned } from '../../../baseline/index.ts';
import type { Deployment, Run } from '../../../run/index.ts';
import type { Experiments } from '../../experiments/index.ts';
import type { Aim } from '../aim/index.ts';

/** What single customers have shown before the load. */
export interface Knowledge {
  readonly instance: Instance;
  readonly journeys: readonly Learned[];
  readonly aim: Aim;
  /** Absent: only checks judge the customers. */
  readonly experiments?: Experiments;
}

export interface Setting {
  readonly run: Run;
  /** Absent: the load is one of operations. */
  readonly known: Knowledge | undefined;
  readonly relapses: Deployment['relapses'];
  contextFor(fault: Pick<PlannedFault, 'id'>): NemesisContext;
}
