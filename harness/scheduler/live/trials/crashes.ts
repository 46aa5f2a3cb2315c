/**
 * A restart policy hides a service that ends by itself, and during the trials nearly every moment is close to a fault.
 * So one that ends at every tenth order, or every minute, would pass for a victim of the faults. A control tells them
 * apart: without faults, the system gets at least as many customers and as much time as any crash has needed.
 */
import { maxOf } from '../../../../core/util/extremes.ts';
import { msOf } from '../../../../core/util/nanoseconds.ts';
import type { Learned } from '../../../baseline/index.ts';
import { type Entry, entriesOf } from '../../verdict/index.ts';
import { recordEnds, type Task } from '../attempt/index.ts';
import type { Lane } from './lane.ts';
import { withoutFaults } from './noise-controls.ts';

/** A node that ends after a fixed time still takes a varying time to start. */
const margin = 1.2;

/** The timers of the last fault must have fired. */
export async function* controlCrashes(lane: Lane): Task {
  const context = await lane.instances.open();
  const { instance, recorder } = context;
  const { clock } = instance.system;
  const beganAt = clock.now();
  const suspects = entriesOf(recorder.log, 'crashed');
  const found = (): Entry<'crashed'> | undefined => entriesOf(recorder.log, 'crashed')[suspects.length];
  const lifeMs = margin * maxOf(suspects.map((crash) => crash.lifeMs));
  const visitsOf = ({ name }: Learned): number => maxOf(suspects.map(({ visits }) => visits[name] ?? 0));
  // Customers keep coming, because retries between services may have counted towards a crash too.
  for (let round = 0; !found(); round += 1) {
    const hasTimeLeft = msOf(clock.now() - beganAt) < lifeMs;
    const due = lane.instances.journeys.filter((learned) => hasTimeLeft || round < visitsOf(learned));
    if (due.length === 0) break;
    for (const learned of due) yield* withoutFaults(lane, learned, 'control');
  }
  await instance.settle();
  await recordEnds(context);
  const { node, crash } = found() ?? {};
  if (crash !== undefined) recorder.doubt(`${node} ended by itself (${crash.exit}), also without a fault`);
}
