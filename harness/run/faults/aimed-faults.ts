/** The aimed faults of a run, from arming to healing. Their records go to `run.seen.faults`. */
import type { FaultRecord } from '../../../core/evidence/index.ts';
import { AimedFault, type Failure, type Occurrences } from '../../../nemesis/aimed/index.ts';
import { longestDurationMs } from '../../config/index.ts';
import type { Deployment } from '../deploy/index.ts';
import type { Run } from '../run.ts';
import { contextFor, limitsOf } from './context.ts';
import { runOne } from './fault-runner.ts';

export interface ArmedFault {
  readonly id: string;
  readonly fault: AimedFault;
  /** A second call does nothing more. */
  heal(): Promise<FaultRecord>;
}

export interface AimedFaults {
  /** Those that are not healed yet. */
  readonly armed: ReadonlySet<ArmedFault>;
  arm(failure: Failure, occurrences: Occurrences): ArmedFault;
  healAll(): Promise<unknown>;
}

export function openAimedFaults(run: Run, deployment: Deployment, isSuspended: () => boolean): AimedFaults {
  const armed = new Set<ArmedFault>();
  const roleOf = (node: string): string | undefined => deployment.nodes.find(({ name }) => name === node)?.role;
  const replicasOf = (node: string): readonly string[] =>
    deployment.nodes.flatMap(({ name, role }) => (role === roleOf(node) ? name : []));
  const healAll = (): Promise<unknown> => Promise.all([...armed].map(({ heal }) => heal()));
  run.atEnd(async () => void (await healAll()));
  let count = 0;
  return {
    armed,
    healAll,
    arm(failure, occurrences) {
      count += 1;
      const id = `${failure.name}-${count}`;
      const planned = { id, nemesis: failure.name, atMs: 0, options: { at: occurrences.description } };
      const fault = new AimedFault({
        failure,
        occurrences,
        isSuspended,
        replicasOf,
        isConnected: run.links.isConnected,
      });
      const healing = new AbortController();
      const healed = runOne(planned, fault, {
        contextFor: () => contextFor(run, planned, deployment),
        limitsOf: () => ({ ...limitsOf(run, 0), limitMs: longestDurationMs }),
        recorder: run.recorder,
        active: run.activeFaults,
        signal: healing.signal,
      }).then((record) => {
        run.seen.faults = [...run.seen.faults, record];
        armed.delete(one);
        return record;
      });
      const heal = (): Promise<FaultRecord> => {
        healing.abort(new Error('the fault is healed'));
        return healed;
      };
      const one: ArmedFault = { id, fault, heal };
      armed.add(one);
      return one;
    },
  };
}
