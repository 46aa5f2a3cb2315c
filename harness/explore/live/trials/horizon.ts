/** A trial ends once its state looks right. These wait for what changes later. */
import { nsOf } from '../../../../core/util/nanoseconds.ts';
import { type Fact, parkedIn } from '../../logic/index.ts';
import type { TrialRunner } from './trial-runner.ts';

/** Before work that must be alone. */
export function awaitParked(trials: TrialRunner): Promise<void> {
  return watchParked(trials, parkedIn(trials.recorder.log).at(-1)?.parkedAtMs ?? 0);
}

/** What these attempts still do must not be taken for the work of those that come next. */
export async function sendBack(trials: TrialRunner, sentBack: Fact<'sent back'>): Promise<void> {
  if (trials.runner.isOpen) await watchParked(trials, trials.recorder.nowMs);
  trials.recorder.add(sentBack);
}

async function watchParked({ runner, recorder }: TrialRunner, sinceMs: number): Promise<void> {
  const { instance } = await runner.open();
  const { settler, signal } = instance.system;
  await recorder.timesheet.during('horizon', () => settler.outlastTimers(nsOf(sinceMs), signal));
  await instance.settle();
  await runner.readLateChanges('beside parked attempts');
  await runner.recordLateEnds(instance);
}

/** After the last trial. Each journey runs once more without faults, to show that its fault-free state is final too. */
export async function awaitHorizon(trials: TrialRunner): Promise<void> {
  const { runner, recorder } = trials;
  const journeys = trials.journeys.filter(({ race }) => race === undefined);
  for (const learned of journeys) {
    const outcome = await runner.attempt({ learned, retries: false });
    const isServed = outcome.compared.told === 'success' && outcome.finding === undefined;
    if (isServed || (await runner.probe(learned, outcome)) === undefined) continue;
    if (!(await trials.findCulprit()))
      recorder.doubt(`after the last trial, ${learned.name} no longer worked without faults`, 'any trial');
  }
  const { instance } = await runner.open();
  const { settler, clock, signal } = instance.system;
  await settler.outlastTimers(clock.now(), signal);
  await instance.settle();
  await runner.readLateChanges();
  await runner.recordLateEnds(instance);
  const failed = await runner.recheck();
  if (failed !== undefined) {
    const { attempt, message } = failed;
    const { trial } = attempt;
    const finding = trial && (await trials.makeAndProbe({ ...attempt, trial, mode: 'watched' })).finding;
    if (finding?.hasFailedCheck !== true)
      recorder.doubt(
        `the check of ${trial?.name ?? attempt.learned.name} held at first, but not in the end: ${message}`,
        trial ? [trial.name] : 'any trial',
      );
  }
  const [learned] = journeys;
  if (learned === undefined || !runner.options.source.checksEverything) return;
  // Built-in checkers and `checkAll` look at every earlier trial too, also where no store can be read.
  const { finding } = await runner.attempt({ learned, retries: true });
  if (finding?.hasFailedCheck !== true) return;
  recorder.doubt(`a late change that no trial explains: ${finding.summary}`, 'any trial');
  await trials.reset();
}
