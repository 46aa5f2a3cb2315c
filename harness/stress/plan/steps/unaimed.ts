/** A fault that aims by itself: by the target's description, or by chance. */
import type { PlannedFault } from '../../../../nemesis/index.ts';
import { entryNamed } from '../../../run/index.ts';
import { anywhere, type Step, whyUnproven } from '../step.ts';
import type { Setting } from './setting.ts';

/** It may hit anybody, so the retries of one such fault get time before the next. */
export const restMs = 3000;

export function unaimedStep({ nemesis, options }: Pick<PlannedFault, 'nemesis' | 'options'>, setting: Setting): Step {
  const { run, known } = setting;
  const leastMs = entryNamed(run.registry.nemeses, 'nemesis', nemesis).typicalDurationMs(run.config, options) + restMs;
  return {
    ...anywhere(nemesis),
    options,
    rank: Number.MAX_SAFE_INTEGER,
    isUnaimed: true,
    usualMs: leastMs,
    leastMs,
    async attempt(inject, signal) {
      await known?.aim.drain(signal).finally(() => known.aim.admission.open());
      const record = await inject();
      known?.aim.tracker.touchAll();
      return { record, missed: whyUnproven(record) };
    },
  };
}

/** For spare time: random faults, which also meet background traffic and idle nodes. */
export function randomSteps(fault: PlannedFault, setting: Setting): readonly Step[] {
  const { nemesis, options } = fault;
  if (nemesis.startsWith('lost-')) return [unaimedStep(fault, setting)];
  if (nemesis !== 'kill') return [];
  if (options['targets'] !== 'any' || options['role'] !== '') return [unaimedStep(fault, setting)];
  // Whatever is missing after a store has lost its data is only to review, also if the plan has caused it.
  const { nodes = [], state } = setting.known?.instance.system ?? {};
  const mayKill = ({ name, role }: (typeof nodes)[number]): boolean =>
    (state?.survives.get(role) ?? 'a kill') === 'a kill' &&
    !state?.foreign.has(role) &&
    !setting.run.driver.spares?.(name, 'kill');
  const roles = new Set(nodes.filter(mayKill).map(({ role }) => role));
  return [...roles].map((role) => unaimedStep({ nemesis, options: { ...options, role } }, setting));
}
