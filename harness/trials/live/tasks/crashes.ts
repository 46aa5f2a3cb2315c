/**
 * A restart policy hides a service that ends by itself, and during the trials nearly every moment is close to a fault.
 * So one that ends at every tenth order, or every minute, would pass for a victim of the faults. A control tells them
 * apart: without faults, the system gets at least as many customers and as much time as the crash of any trial needs.
 */
import { maxOf } from '../../../../core/util/extremes.ts';
import { msOf } from '../../../../core/util/nanoseconds.ts';
import type { Learned } from '../../../learn/index.ts';
import { type Entry, entriesOf, type Log } from '../../verdict/index.ts';
import { recordEnds, type Task } from '../attempt/index.ts';
import { attemptOf, type Lane } from './lane.ts';
import { withoutFaults } from './noise-controls.ts';
import { makeAndProbe } from './suspects.ts';

/** A node that ends after a fixed time still takes a varying time to start. */
const margin = 1.2;

/** After a longer life, it is quicker to make the trial again. */
const lifeMsMax = 90_000;
/** The first may end a node that is old too. The second meets its replacement. */
const repetitionsMax = 2;

/** Of each trial, the one that came soonest. A later crash of another trial may have the same stack, and no fault. */
function soonestIn(log: Log): readonly Entry<'crashed'>[] {
  const kindOf = ({ crash, trial }: Entry<'crashed'>, at: number): string => `${crash.id} ${trial ?? at}`;
  const kinds = Map.groupBy([...entriesOf(log, 'crashed').entries()], ([at, one]) => kindOf(one, at));
  return [...kinds.values()].flatMap((same) => same.map(([, one]) => one).sort((a, b) => a.lifeMs - b.lifeMs)[0] ?? []);
}

/** A node that has waited minutes for a reaper before its fault would make the control last as long. */
async function* crashSooner(lane: Lane): Task {
  const { recorder, planner, instances, load } = lane;
  const isLate = (trial: string): boolean =>
    soonestIn(recorder.log).some((one) => one.trial === trial && one.lifeMs > lifeMsMax);
  const trials = soonestIn(recorder.log).flatMap(({ trial = '' }) => {
    const { planned, job } = planner.planned.get(trial) ?? {};
    return load && (planned?.length || job) && isLate(trial) ? trial : [];
  });
  for (const trial of trials)
    for (let made = 0; made < repetitionsMax && isLate(trial); made += 1)
      yield* makeAndProbe(lane, attemptOf(lane, { trial, retries: false }));
  if (trials.length === 0) return;
  const { settler, clock, signal } = (await instances.open()).instance.system;
  await settler.outlastTimers(clock.now(), signal);
}

/** The timers of the last fault must have fired. */
export async function* controlCrashes(lane: Lane): Task {
  yield* crashSooner(lane);
  const context = await lane.instances.open();
  const { instance, recorder } = context;
  const { clock } = instance.system;
  const beganAt = clock.now();
  await recordEnds(context);
  const [suspects, { length }] = [soonestIn(recorder.log), entriesOf(recorder.log, 'crashed')];
  const found = (): Entry<'crashed'> | undefined => entriesOf(recorder.log, 'crashed')[length];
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
