/** The aimed faults of a run, from arming to healing. Their records go to `run.seen.faults`. */

import type { FaultRecord } from '../../../core/evidence/index.ts';
import { AimedFault, type Failure, type Occurrences } from '../../../nemesis/aimed/index.ts';
import type { Nemesis } from '../../../nemesis/index.ts';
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
  /** `nemesis`: the one of `harness test` that it is a fault of. It then counts from its hit, and not without one. */
  arm(failure: Failure, occurrences: Occurrences, nemesis?: string): ArmedFault;
  /**
   * For a fault that aims by itself. The caller must heal it. `at`: its request, in words. `asSeen`: what the run keeps
   * of it.
   */
  inject(
    nemesis: string,
    at: string,
    fault: Pick<Nemesis, 'inject'>,
    asSeen?: (record: FaultRecord) => FaultRecord | [],
  ): Omit<ArmedFault, 'fault'> & { readonly ended: Promise<FaultRecord> };
  healAll(): Promise<unknown>;
}

/** By the results of a run, which all its copies share. */
const counts = new WeakMap<Run['seen'], number>();

/** One that neither an earlier fault nor one of the schedule has. */
function newFaultId({ seen, plan }: Pick<Run, 'seen' | 'plan'>, nemesis: string): string {
  for (let count = (counts.get(seen) ?? 0) + 1; ; count += 1) {
    counts.set(seen, count);
    if (![...plan.faults, ...seen.faults].some(({ id }) => id === `${nemesis}-${count}`)) return `${nemesis}-${count}`;
  }
}

export function openAimedFaults(run: Run, deployment: Deployment, isSuspended: () => boolean): AimedFaults {
  const armed = new Set<ArmedFault>();
  const roleOf = (node: string): string | undefined => deployment.nodes.find(({ name }) => name === node)?.role;
  const replicasOf = (node: string): readonly string[] =>
    deployment.nodes.flatMap(({ name, role }) => (role === roleOf(node) ? name : []));
  const healAll = (): Promise<unknown> => Promise.all([...armed].map(({ heal }) => heal()));
  run.atEnd(async () => void (await healAll()));
  const inject = (
    nemesis: string,
    at: string,
    fault: Pick<Nemesis, 'inject'>,
    asSeen = (record: FaultRecord): FaultRecord | [] => record,
  ): ReturnType<AimedFaults['inject']> => {
    const planned = { id: newFaultId(run, nemesis), nemesis, atMs: 0, options: { at } };
    const healing = new AbortController();
    const ended = runOne(planned, fault, {
      contextFor: () => contextFor(run, planned, deployment),
      limitsOf: () => ({ ...limitsOf(run, 0), limitMs: longestDurationMs }),
      recorder: run.recorder,
      active: run.activeFaults,
      signal: healing.signal,
    }).then((record) => {
      run.seen.faults = run.seen.faults.concat(asSeen(record));
      for (const one of armed) if (one.id === planned.id) armed.delete(one);
      return record;
    });
    const heal = (): Promise<FaultRecord> => {
      healing.abort(new Error('the fault is healed'));
      return ended;
    };
    return { id: planned.id, ended, heal };
  };
  return {
    armed,
    healAll,
    inject,
    arm(failure, occurrences, nemesis) {
      const { isConnected } = run.links;
      let hitAt: number | undefined;
      const onHit = (): void => {
        hitAt ??= run.clock.now();
      };
      const fault = new AimedFault({ failure, occurrences, isSuspended, replicasOf, isConnected, onHit });
      const fromHit = (record: FaultRecord): FaultRecord | [] => (hitAt ? { ...record, startedAt: hitAt } : []);
      const { id, heal } = inject(
        nemesis ?? failure.name,
        occurrences.description,
        fault,
        nemesis ? fromHit : undefined,
      );
      const one: ArmedFault = { id, fault, heal };
      armed.add(one);
      return one;
    },
  };
}
