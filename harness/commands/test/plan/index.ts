/** The trials of each nemesis, from what single customers have shown. Try it in examples/payouts. */
import { defaultsOf, type PlannedFault } from '../../../../nemesis/index.ts';
import { jobError } from '../../../plan/index.ts';
import { entryNamed } from '../../../runs/index.ts';
import { anywhere, type Entry, type Step } from '../coverage/index.ts';
import { stepsOfFailure } from './of-failures.ts';
import type { Pauses } from './pauses.ts';
import { stepsOfJobs } from './periodic.ts';
import { stepsAtSeams } from './seams.ts';
import type { Setting } from './setting.ts';
import { stormSteps } from './storms.ts';

export { needsBaseline, noteBackgroundWork } from './background-work.ts';
export { Compensations } from './compensations.ts';
export { Pauses } from './pauses.ts';
export { stepsOfJobs } from './periodic.ts';
export type { Setting } from './setting.ts';

/** Empty if the nemesis has no trials, or if the target describes what it needs. */
export function entriesOf(given: PlannedFault, setting: Setting, pauses: Pauses): readonly Entry[] {
  const { registry, target } = setting.run;
  const nemesis = entryNamed(registry.nemeses, 'nemesis', given.nemesis);
  if (nemesis.observed !== undefined && Reflect.get(target, nemesis.observed.unless) !== undefined) return [];
  const fault = { ...given, options: { ...defaultsOf(nemesis), ...given.options } };
  if (nemesis.name === jobError.name) return stepsOfJobs(setting);
  if (nemesis.isOnlyPlanned) return stepsOfFailure(fault, setting);
  if (['lost-response', 'lost-request', 'kill'].includes(nemesis.name)) return stepsAtSeams(fault, setting);
  if (nemesis.name === 'pause-leader') return pauses.stepsOf(fault, setting);
  return nemesis.name === 'retry-storm' ? stormSteps(fault, setting) : [];
}

/** For the soak: random faults, which also meet background traffic and idle nodes. */
export function randomSteps(steps: readonly Step[], { run, instance }: Setting): readonly Step[] {
  const { nodes, state } = instance.system;
  // Whatever is missing after a store has lost its data is only to review.
  const mayKill = ({ name, role }: (typeof nodes)[number]): boolean =>
    (state.survives.get(role) ?? 'a kill') === 'a kill' &&
    !state.foreign.has(role) &&
    !run.driver.spares?.(name, 'kill');
  const planned = run.config.nemeses.filter(({ name }) =>
    steps.some(({ nemesis, trial }) => trial && nemesis === name),
  );
  return ((run.config.only ?? run.config.skip) ? [] : planned).flatMap(({ name, options }) => {
    if (name !== 'kill') return name.startsWith('lost-') ? { ...anywhere(name), options } : [];
    const isAny = (options['targets'] ?? 'any') === 'any' && !options['role'];
    const roles = isAny ? [...new Set(nodes.filter(mayKill).map(({ role }) => role))] : [options['role'] ?? ''];
    return roles.map((role) => ({ ...anywhere(name), options: { ...options, role } }));
  });
}
