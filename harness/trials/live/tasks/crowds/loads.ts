/** A storm or the soak: customers keep coming at their rate, while faults hit any of them. */
import assert from 'node:assert';
import { wouldBeInvalid } from '../../../../../core/evidence/exploration.ts';
import { maxOf } from '../../../../../core/util/extremes.ts';
import { nsOf } from '../../../../../core/util/nanoseconds.ts';
import { entriesOf } from '../../../verdict/index.ts';
import type { Task } from '../../attempt/index.ts';
import type { Lane } from '../lane.ts';
import { type Crowded, makeAndLook, recordAsMade, recordAttempt, recordCrowd, recordHarm, recordTry } from './harms.ts';

export async function* tryLoad(lane: Lane, trial: string): Task {
  const { load, planner, recorder } = lane;
  const { load: purpose, journey = '' } = planner.planned.get(trial) ?? {};
  assert(load !== undefined && purpose !== undefined, `${trial} is a load`);
  await outlastTrials(lane);
  const crowded = yield* makeAndLook(
    lane,
    { purpose, hasFaults: true, play: (crowd) => load.play(trial, crowd) },
    trial,
  );
  const { look, faults, harms, beganMs } = crowded;
  const accepted = harms.filter(({ ending }) => ending.ruling?.is === 'accepted');
  recordCrowd(lane, purpose, crowded, { trials: [trial], harms: harms.filter((harm) => !accepted.includes(harm)) });
  remarkOn(lane, crowded);
  doubtIfSeenOnce(lane, trial);
  for (const { name, failure, missed } of purpose === 'soak' ? faults : [])
    if (missed === undefined) recordAsMade(lane, { name: `${journey}: ${name}`, journey, failures: [failure] });
  for (const harm of accepted) recordHarm(lane, harm);
  const suspects = [...new Set([...look.customers, ...look.ofAll].flatMap((one) => one.suspects))];
  const isDueAgain = lane.options.lane === undefined && load.screeningOf?.(trial) === 'undecided';
  const hits = faults.flatMap(({ id, missed }) => (missed === undefined && !isDueAgain ? id : []));
  const seen = look.customers[0]?.seen ?? { journey, steps: [], effects: [] };
  recordAttempt(lane, trial, seen, { beganMs, suspects }, hits);
  // The faults of a soak have proofs of their own, which a checker asks for.
  const missed = purpose === 'storm' ? faults[0]?.missed : undefined;
  recordTry(
    lane,
    trial,
    recorder.nowMs - beganMs,
    missed ?? (isDueAgain ? 'it has run only beside other lanes' : undefined),
  );
  if (!crowded.isWell) yield 'reset';
  else if (purpose === 'storm') await planCompensations(lane, trial, crowded);
}

/**
 * A storm that fails beside other lanes is made again by the first. If it passes there, neither try has the last word.
 */
function doubtIfSeenOnce({ load, options, recorder }: Lane, storm: string): void {
  const { hasFailed, hasPassed } = load?.recordOfStorm?.(storm) ?? {};
  const claim = `a failure of ${storm}`;
  if (options.lane && hasFailed) options.claim?.(claim);
  else if (hasPassed && (hasFailed || options.isTaken?.(claim)))
    recorder.doubt(
      `an outage after ${storm} was seen once: the system didn't recover although the machine wasn't starved, but did when the storm was repeated`,
      [storm],
    );
}

/** A broken promise must be fixed first, so only the other customers count. */
async function planCompensations(lane: Lane, storm: string, { look, crowd: { owners } }: Crowded): Promise<void> {
  const { load, planner, rehearsed, instances } = lane;
  const customers = look.customers
    .filter(({ finding }) => finding === undefined || !wouldBeInvalid(finding))
    .map(({ customer: { key, learned }, seen: { effects } }) => ({
      learned,
      effects,
      writes: rehearsed?.owners ? owners.sightings.writesAddedBy(key, rehearsed.owners) : [],
      failedAt: owners.firstInStorm.get(key),
    }));
  planner.add(load?.planAfterStorm?.(storm, customers, await instances.open()) ?? []);
}

/**
 * A trial ends as soon as it looks right. Its timers must fire before a load could hide their work, or a kill end them.
 */
export async function outlastTrials({ instances, recorder }: Lane): Promise<void> {
  const { settler, signal } = (await instances.open()).instance.system;
  const fromMs = entriesOf(recorder.log, 'observed').flatMap(({ hasTimersFromMs }) => hasTimersFromMs ?? []);
  if (fromMs.length === 0) return;
  await recorder.timesheet.during('horizon', () => settler.outlastTimers(nsOf(maxOf(fromMs)), signal));
}

/** Tells of what the customers of a load could not be judged by. */
export function remarkOn({ recorder, instances }: Lane, { look: { observed, customers } }: Crowded): void {
  recorder.ask(observed.questions.filter(({ name }) => !instances.options.rulings.isIgnored(name)));
  for (const name of observed.unknown)
    recorder.notice(`${name} follows a value in a request without an id, so only single customers are judged by it`);
  const mistake = customers.find(({ customer }) => customer.mistake !== undefined)?.customer.mistake;
  if (mistake !== undefined) recorder.doubt(`the journey's own code failed: ${mistake}`);
}
