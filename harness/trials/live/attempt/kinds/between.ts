/** Failures that come between two customers. The next one may fail, but then the system must serve them as before. */

import type { Effect } from '../../../../../checkers/effects/index.ts';
import { defined } from '../../../../../core/util/defined.ts';
import { type ChangeLog, Halt, type Instance } from '../../../../learn/index.ts';
import type { PlannedFailure } from '../../../../plan/index.ts';
import { visitUnderFailures } from '../inject.ts';
import type { AttemptKind } from './kind.ts';

export const betweenCustomers: AttemptKind = {
  isFor: ({ trial }) => ['close-idle', 'restart'].includes(trial?.planned[0]?.kind.failure.name ?? ''),
  async visit({ instance, changeLog }, { learned, trial, retries }) {
    const apart = await disturb(instance, changeLog, trial?.planned[0] as PlannedFailure, learned.states.at(-1) ?? []);
    return { ...(await visitUnderFailures(instance, learned, [], retries)), ...defined({ apart }) };
  },
};

/** The trial says nothing about the services, and nor would any other on this instance. */
export class DataLost extends Halt {}

/** `final`: what the journey leaves without faults. Resolves with why it had no effect. */
export async function disturb(
  instance: Instance,
  changeLog: Pick<ChangeLog<unknown>, 'read'>,
  { kind, seam }: PlannedFailure,
  final: readonly Effect[],
): Promise<string | undefined> {
  const { plane, nodes, settler } = instance.system;
  if (kind.failure.name === 'close-idle') {
    const closed = plane.closeIdle(({ from }) => instance.nodesOf(instance.roleOf(from)) > 0);
    settler.activity.markChanged();
    await instance.settle();
    return closed === 0 ? 'no connection stays open between two customers' : undefined;
  }
  const removed = async (): Promise<readonly string[]> =>
    (await changeLog.read()).filter(({ is, kind: of }) => is === 'removed' && of === 'rows').map(({ table }) => table);
  const before = await removed();
  for (const { name } of nodes.filter(({ role }) => role === seam.to)) {
    await instance.system.stop(name);
    await instance.settle();
  }
  if (!instance.isWhole) return undefined;
  const after = await removed();
  // A service may prune some tables meanwhile, but hardly all in which the journey leaves rows.
  const kept = final.filter(
    ({ is, kind: of, table }) => is === 'added' && of === 'rows' && table.startsWith(`${seam.to}/`),
  );
  if (after.length > before.length && kept.every(({ table }) => after.includes(table)))
    throw new DataLost(`${seam.to} has lost data at a graceful restart, as on a tmpfs; the services are not to blame`);
  return undefined;
}
