/**
 * One instance of the system under exploration: a run of its own, in a folder of its own. A reset is a new instance.
 */

import { mkdirSync } from 'node:fs';
import { deferred } from '../../../core/util/deferred.ts';
import { tablesOfCalls } from '../../explore/endings/changes.ts';
import { SeamWatch } from '../../explore/seams.ts';
import type { Snapshot, StateReader } from '../../explore/state/types.ts';
import type { Waiting } from '../../journeys/quiet/index.ts';
import type { Deployment } from '../deploy/index.ts';
import { exercise } from '../exercise.ts';
import { type AimedFaults, openAimedFaults } from '../inject/aimed-faults.ts';
import type { PreparedRun } from '../prepare/index.ts';
import { createRemarks } from '../remarks.ts';
import { openRun, type Run, type RunPlace } from '../run.ts';
import { heal } from '../settle/start-all-nodes.ts';
import { patienceMsOf } from '../stage/checks.ts';
import type { JourneySource, OpenSource } from './sources/source.ts';
import { openState } from './state.ts';

export interface Instance extends OpenSource {
  readonly run: Run;
  readonly faults: AimedFaults;
  readonly seams: SeamWatch;
  readonly state: StateReader;
  /** Nodes that ended by themselves, and that no policy starts again. The explorer clears it with each report. */
  readonly died: Set<string>;
  roleOf(node: string): string;
  nodesOf(role: string): number;
  /** With the effects at stand-ins. */
  snapshot(): Promise<Snapshot>;
  /** Starts nodes that are down. Resolves once the system is quiet, or with what keeps it from that. */
  settle(hurry?: Waiting['hurry']): Promise<string | undefined>;
  /** `false`: a node was not ready in time. That may be a slow machine, so it proves nothing. */
  isWhole(): boolean;
  close(): Promise<void>;
}

/** `isIgnored`: stores and tables that need not be read. */
export async function openInstance(
  prepared: PreparedRun,
  place: RunPlace,
  source: JourneySource,
  isIgnored: (name: string) => boolean,
): Promise<Instance> {
  mkdirSync(place.directory);
  const run = openRun(prepared, place);
  const [ready, closing] = [deferred<Omit<Instance, 'close'>>(), deferred()];
  const ended = exercise(run, async (_run, deployment) => {
    const opened = await source.open(run, deployment);
    ready.resolve(equip(run, deployment, opened, await openState(run, deployment, opened.stage, isIgnored)));
    await closing.promise;
  });
  const instance = await Promise.race([ready.promise, ended.then(() => Promise.reject(run.signal.reason))]);
  return {
    ...instance,
    close() {
      closing.resolve();
      return ended;
    },
  };
}

function equip(run: Run, deployment: Deployment, opened: OpenSource, state: StateReader): Omit<Instance, 'close'> {
  const { stage, isSparing } = opened;
  const { activity, standIns } = stage;
  const roles = new Map(deployment.nodes.map(({ name, role }) => [name, role]));
  const roleOf = (node: string): string => roles.get(node) ?? node;
  const died = new Set<string>();
  let [hasEnded, isWhole] = [false, true];
  // Only the final reads judge such a system, and they tell of pending work themselves.
  if (state.stores.length === 0 && run.workload.scripts !== undefined) activity.background.forgetSlowPollers();
  run.driver.onExit((node, { expected }) => {
    hasEnded = true;
    if (!expected && !deployment.comesBack(node)) died.add(node);
  });
  run.signal.addEventListener('abort', () => void stage.host.interrupt('the run was stopped'));
  return {
    ...opened,
    run,
    state,
    died,
    isWhole: () => isWhole,
    roleOf,
    seams: new SeamWatch({ plane: run.links, background: activity.background, now: run.clock.now, roleOf, isSparing }),
    faults: openAimedFaults(run, deployment, isSparing),
    nodesOf: (role) => [...roles.values()].filter((one) => one === role).length,
    async snapshot() {
      const { tables, unread } = await state.read();
      return { tables: [...tables, ...tablesOfCalls(standIns.calls)], unread };
    },
    async settle(hurry) {
      if (hasEnded) {
        hasEnded = false;
        const remarks = createRemarks(() => undefined);
        isWhole = await heal({ ...run, remarks }, deployment);
        if (!isWhole) return remarks.all.at(-1)?.text.replace('after the load, ', '');
        activity.markChanged();
      }
      const busy = await activity.untilQuiet(patienceMsOf(stage), run.signal, { hurry });
      run.signal.throwIfAborted();
      return busy;
    },
  };
}
