/** The faults of a test that wait for no request. Each is over when its call returns. */
import type { EdgeName } from '../../../core/contracts/links.ts';
import { occurrencesOf } from '../../../nemesis/aimed/by-name.ts';
import { startRecording } from '../../../nemesis/fault-recorder.ts';
import type { Nemesis, PlannedFault, TargetProbe } from '../../../nemesis/index.ts';
import { waitFor } from '../../../nemesis/wait.ts';
import { longestDurationMs } from '../../config/index.ts';
import { contextFor, type Deployment, limitsOf, type Run, runOne } from '../../runs/index.ts';

export type Strike = Pick<Nemesis, 'name' | 'inject'>;

/** A response may reach the test just before its connection counts as idle. */
const idleWithinMs = 500;

/** Throws if an end of the link doesn't exist. */
export function closingIdle({ links }: Run, link: EdgeName, target: TargetProbe): Strike {
  const { covers, description } = occurrencesOf(link, target);
  return {
    name: 'close-idle',
    async inject(fault, context, signal) {
      const recorder = startRecording(fault, context);
      const closed = await waitFor(context, () => links.closeIdle(covers) || undefined, idleWithinMs, signal);
      recorder.hit(description);
      const detail = closed === undefined ? 'no connection there was idle' : `idle connections closed: ${closed}`;
      recorder.prove(`${fault.nemesis} hit ${description}`, closed !== undefined, detail);
      return recorder.close();
    },
  };
}

/** Its record goes to `run.seen.faults`. */
export async function strike(
  run: Run,
  deployment: Deployment,
  nemesis: Strike,
  { id, options }: Pick<PlannedFault, 'id' | 'options'>,
  signal: AbortSignal,
): Promise<void> {
  const planned = { id, nemesis: nemesis.name, atMs: 0, options };
  const record = await runOne(planned, nemesis, {
    contextFor: () => contextFor(run, planned, deployment),
    limitsOf: () => ({ ...limitsOf(run, 0), limitMs: longestDurationMs }),
    recorder: run.recorder,
    active: run.activeFaults,
    signal,
  });
  run.seen.faults = [...run.seen.faults, record];
}
