/** Completes a schedule whose faults pick their requests, and stores it, so that a replay repeats the picks. */
import path from 'node:path';
import { corrected } from '../../../../../nemesis/faults/random-pair.ts';
import type { Nemesis, PlannedFault } from '../../../../../nemesis/index.ts';
import {
  contextFor,
  type Deployment,
  entryNamed,
  type Run,
  runFiles,
  withRealRequests,
  writeSchedule,
} from '../../../../runs/index.ts';
import { isStoreProtocol } from '../../../../system/index.ts';
import { Activity, type Background } from '../../../../workloads/index.ts';
import { goesWith, type Shown, withPossiblePartners } from './partners.ts';
import { awaitsPick, watchWork, withPicks } from './work.ts';

/** Begins to watch the load. The function that it returns ends that, and gives the faults to inject. */
export type Learn = () => () => readonly PlannedFault[];

/** The system must be idle, unless its background is `known`. */
export async function prepareToLearn(run: Run, deployment: Deployment, known?: Background): Promise<Learn> {
  const { nodes } = deployment;
  const { plan, links, config, directory, secrets } = run;
  if (!plan.faults.some(awaitsPick)) return () => () => plan.faults.map((fault) => withRealRequests(fault, secrets));
  const roles = new Map(nodes.map(({ name, role }) => [name, role]));
  const roleOf = (node: string): string => roles.get(node) ?? node;
  const background = known ?? (await watchIdle(run, roleOf));
  return () => {
    const endWatch = watchWork(links, background, roleOf);
    return () => {
      const work = endWatch();
      // A database on an unusual port shows by what it speaks, or by taking work from a service and passing none on.
      const keeps = (role: string): boolean =>
        role !== run.target.clientRole && !work.some(({ from }) => from === role);
      const stores = [
        ...work.flatMap(({ to, view }) => (isStoreProtocol(view?.protocol) || keeps(to) ? to : [])),
        ...nodes.flatMap(({ name, role }) => (run.driver.spares?.(name, 'kill') ? role : [])),
      ];
      const found = { stores, running: [...roles.values()], fallback: run.target.clientRole };
      const nodesOf = (role: string): number => nodes.filter((node) => node.role === role).length;
      const nemesisOf = ({ nemesis }: PlannedFault): Nemesis => entryNamed(run.registry.nemeses, 'nemesis', nemesis);
      const shown: Shown = {
        backgroundWork: run.seen.backgroundWork,
        traffic: run.seen.traffic,
        work,
        services: [...new Set([found.fallback, ...found.running.filter((role) => !stores.includes(role))])],
        needsOf: (fault) => nemesisOf(fault).needs,
        expand: (fault) => nemesisOf(fault).expand?.(fault, contextFor(run, fault, deployment), plan.faultsMs)[0],
      };
      const possible = withPossiblePartners(plan.faults, shown, (text) =>
        run.remarks.add({ text, preventsValid: false }),
      );
      const faults = withPicks(
        possible.map((fault) => corrected(fault, found)),
        work,
        nodesOf,
        (fault) => nemesisOf(fault).actsOnCalls?.(fault.options) === true,
        (seam, partner) => goesWith(seam, partner, shown),
      );
      writeSchedule(path.join(directory, runFiles.schedule), { seed: config.seed, plan: { ...plan, faults } }, secrets);
      return faults;
    };
  };
}

async function watchIdle({ clock, links, target, signal }: Run, roleOf: (node: string) => string): Promise<Background> {
  let stopListening = (): void => undefined;
  const activity = new Activity({
    now: clock.now,
    sleep: (ms) => clock.sleep(ms, signal),
    plane: {
      inFlight: () => links.inFlight(),
      isConnected: links.isConnected,
      onTraffic(listener) {
        stopListening = links.onTraffic(listener);
        return stopListening;
      },
    },
    roleOf,
    declared: target.background ?? [],
    horizonMs: 0,
    pendingWork: () => Promise.resolve(undefined),
  });
  await activity.watchIdle().finally(stopListening);
  return activity.background;
}
