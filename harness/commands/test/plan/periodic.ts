/** The plan of `job-error`, which grows while the run sees further periodic jobs. */
import { jobError } from '../../../plan/index.ts';
import { jobTrialsOf } from '../../../trials/index.ts';
import type { Entry } from '../coverage/index.ts';
import { rowOf } from './seams.ts';
import type { Setting } from './setting.ts';

export function stepsOfJobs({ run, context }: Setting, withDoubted = false): readonly Entry[] {
  // Shards don't see the same jobs, so the first has them all.
  if ((run.config.shard?.index ?? 1) > 1) return [];
  const { name: nemesis } = jobError;
  return jobTrialsOf(context, withDoubted).flatMap((trial) =>
    trial.failures.map(({ seam }) => ({
      ...{ name: trial.name, nemesis, seam: rowOf(seam) },
      ...{ options: {}, trial: { ...trial, nemesis } },
    })),
  );
}
