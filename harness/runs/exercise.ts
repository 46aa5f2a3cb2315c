/**
 * The part of a run in which the target is deployed. Even after an error, this heals all faults and stops everything
 * that it started.
 */
import { messageOf } from '../../core/util/message-of.ts';
import { remarkOnLinks, remarkOnLoad } from './clients/remarks.ts';
import { type Deployment, deploy } from './deploy/index.ts';
import type { Run } from './run.ts';

/** What a run does with its target once that is ready. */
export type Use = (run: Run, deployment: Deployment) => Promise<void>;

/** Writes its results to `run.seen`. */
export async function exercise(run: Run, use: Use): Promise<void> {
  try {
    await use(run, await deploy(run));
  } catch (error) {
    run.endEarly(error);
  } finally {
    await tearDown(run);
  }
}

const stopped = new WeakSet<Run>();

/**
 * Stops the nodes and proxies of one copy of the system. The files of the run stay open for the next. Resolves with the
 * errors, and a second call does nothing.
 */
export async function stopCopy(run: Run, beforeNodes = (): void => undefined): Promise<readonly unknown[]> {
  const { driver, guardian, links, seen } = run;
  const dispose = async (): Promise<void> => {
    seen.leftovers = [...seen.leftovers, ...(await driver.dispose())];
  };
  const ofNodes = stopped.has(run) ? [] : [dispose, () => guardian.dismiss(), () => links.close()];
  stopped.add(run);
  return failuresOf([...run.cleanUps.splice(0), beforeNodes, ...ofNodes]);
}

/** One after the other. If one part fails to stop, the others are still stopped. */
async function failuresOf(stops: readonly (() => void | Promise<void>)[]): Promise<readonly unknown[]> {
  const failures: unknown[] = [];
  for (const stop of stops)
    try {
      await stop();
    } catch (error) {
      failures.push(error);
    }
  return failures;
}

const tornDown = new WeakSet<Run>();

/** Stops the system, and closes the files. An earlier error is never hidden, and a second call does nothing. */
export async function tearDown(run: Run): Promise<void> {
  if (tornDown.has(run)) return;
  tornDown.add(run);
  const { traffic, connections, signals, recorder, evidence, observer, seen, signal } = run;
  run.windows.end();
  const ofNodes = await stopCopy(run, () => {
    run.stalls.stop();
    if (signal.aborted)
      run.remarks.add({
        kind: 'stopped',
        text: `the run was stopped early: ${messageOf(signal.reason)}`,
        preventsValid: true,
      });
    if (!run.hasFailed) remarkOnLoad(run);
    observer.phase('tear down');
  });
  // The driver may have lost the nodes after the last phase. Their logs are missing then.
  const closings = [traffic, connections, signals, recorder].map((part) => () => part.close());
  const failures = [...ofNodes, ...(await failuresOf([() => evidence.throwIfLost(), ...closings]))];
  evidence.stop();
  if (!run.hasFailed) remarkOnLinks(run);
  if (!run.hasFailed && failures.length === 0) return;
  for (const leftover of seen.leftovers) observer.note(`not cleaned up: ${leftover}; try \`harness recover\``);
  if (!run.hasFailed) throw failures[0];
}
