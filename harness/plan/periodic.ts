/** A request that a service keeps sending for no customer gets one trial, in which it fails once. */
import type { Seam } from '../../core/evidence/exploration.ts';
import { jobError } from './failures.ts';
import type { PeriodicJob, PlannedTrial } from './plan.ts';
import { rankOfRound } from './ranking.ts';
import { seamName } from './seams.ts';

/** A trial may wait so long for its job. Slower jobs are waited for beside the other trials. */
export const promptJobMs = 5000;

export const namesJobTrial = (text: string): boolean => text.includes(jobError.name);

/** A failure here is tested by that of the statement beside it. And customers send the same, without their ids. */
export const onlyFramesTransaction = (request: string): boolean =>
  /^(?:BEGIN|START|ROLLBACK|SAVEPOINT|RELEASE|MULTI)\b|^COMMIT$/.test(request);

/** `journey`: that of the customer who comes after the failure. */
export function trialOfJob(journey: string, { shape, ...seam }: Seam, job: PeriodicJob): PlannedTrial {
  const { from, to, request } = seam;
  const inWords = jobError.inWords({ from, to, request: `${request} (${from} → ${to})` });
  return {
    // Jobs are seen in any order, so two statements with one name can't be told apart by a number.
    name: `${journey}: ${jobError.name} ${seamName(seam)}${shape === undefined ? '' : ` [${shape.slice(0, 4)}]`}`,
    journey,
    failures: [{ failure: jobError.name, seam, inWords }],
    planned: [],
    job,
    tier: 'reduced',
    rank: rankOfRound('high, kill') - 1,
  };
}
