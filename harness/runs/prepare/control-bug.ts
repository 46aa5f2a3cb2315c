/** `--control`: which faults of a run have a control, and which bug the control switches on. */
import type { Nemesis } from '../../../nemesis/index.ts';
import { UsageError } from '../../config/index.ts';
import type { PreparedRun } from './prepared-run.ts';

/**
 * The bug that the control switches on. Throws a `UsageError` when the faults have no control, or the target names no
 * bug for it.
 */
export function controlBugOf(prepared: PreparedRun): string {
  const { target } = prepared;
  const bug = controlsOf(prepared).flatMap((control) => control.bugOf(target) ?? [])[0];
  if (bug !== undefined) return bug;
  throw new UsageError({
    code: 'conflicting-settings',
    happened: `--control: the target ${target.name} names no bug that removes the limits of its retries`,
    expected: 'a target whose `retries` name such a bug',
  });
}

export function controlsOf({
  plan: { faults },
  registry: { nemeses },
}: Pick<PreparedRun, 'plan' | 'registry'>): readonly NonNullable<Nemesis['control']>[] {
  const names = new Set(faults.map(({ nemesis }) => nemesis));
  return nemeses.flatMap(({ name, control }) => (control !== undefined && names.has(name) ? [control] : []));
}
