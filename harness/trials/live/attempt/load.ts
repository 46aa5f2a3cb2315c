/** What differs for an attempt of `harness test`. */

import type { Observation } from '../../../../checkers/effects/index.ts';
import type { TakeoverFacts } from '../../../../core/evidence/takeover.ts';
import type { pauseTimesOf } from '../../../../nemesis/takeover/index.ts';
import type { Learned, StoreLeases } from '../../../learn/index.ts';
import type { RankedPoint } from '../../../plan/index.ts';

export interface UnderLoad {
  /** How long a job may stay claimed. */
  readonly reaperMs: number;
  judgedBy(journey: Learned): NonNullable<Observation['judgedBy']>;
  pauseOf(trial: string): PlannedPause | undefined;
}

export interface PlannedPause extends Pick<ReturnType<typeof pauseTimesOf>, 'horizonMs' | 'giveUpMs'> {
  readonly point: RankedPoint;
  /** Of the whole copy, so they know heartbeats from before this attempt. */
  readonly leases: StoreLeases;
  readonly reaperMs: number;
  readonly unseenLeaseMs?: number;
  readonly hasAddedNode?: boolean;
  readonly holdMs: number;
  readonly isStaleFirst?: boolean;
  onMade(facts: TakeoverFacts): void;
}
