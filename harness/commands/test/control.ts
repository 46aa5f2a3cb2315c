/**
 * `--control`: repeats the load and the faults against the same target, with a bug switched on. No checker judges this
 * second run. It shows whether the fault was hard enough to cause damage, and how much damage the target's own
 * protection prevents.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { defined } from '../../../core/util/defined.ts';
import {
  controlBugOf,
  controlsOf,
  exercise,
  gather,
  openRun,
  type Run,
  type RunObserver,
  runFiles,
  type Use,
} from '../../runs/index.ts';

/**
 * Adds the control to `run.seen`, and its figures to the faults of the run. Its files go into a subdirectory of the
 * run's directory.
 */
export async function exerciseControl(run: Run, use: Use): Promise<void> {
  const { config, seen, limits } = run;
  const bug = controlBugOf(run);
  const directory = path.join(run.directory, runFiles.control);
  mkdirSync(directory);
  run.observer.note(`control: repeating the load and the faults with the bug ${bug}`);
  const rate = seen.ratePerSecond ?? seen.fitted?.ratePerSecond ?? config.rate;
  const control = openRun(
    // Without checkers, nothing waits for its recovery.
    { ...run, fitsLoad: false, config: { ...config, bug, checkers: [], ...defined({ rate }) } },
    // Nothing checks how the control's orders end. Without a limit on retries they may never end, so the control
    // doesn't wait long.
    {
      ...run,
      directory,
      observer: observerOfControl(run.observer),
      limits: { ...limits, patience: limits.patienceWhenInterrupted },
    },
  );
  await exercise(control, use);
  const evidence = await gather(control);
  const { faults, traffic } = evidence;
  writeFileSync(path.join(directory, runFiles.faults), `${JSON.stringify(run.secrets.stored(faults), undefined, 2)}\n`);
  seen.control = { bug, traffic, faults };
  seen.faults = seen.faults.map((fault) =>
    controlsOf(run).reduce((compared, { compare }) => compare(compared, evidence), fault),
  );
  seen.leftovers = [...seen.leftovers, ...control.seen.leftovers];
}

/** Its phases have the names of the first run's, so the progress line says which run it is. */
function observerOfControl(observer: RunObserver): RunObserver {
  return { ...observer, phase: (name, describe) => observer.phase(`control ${name}`, describe) };
}
