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

/**
 * Stops all parts one after the other. If one fails to stop, the others are still stopped. An earlier error is never
 * hidden.
 */
async function tearDown(run: Run): Promise<void> {
  const { driver, guardian, links, traffic, connections, signals, recorder, evidence, observer, seen, signal } = run;
  const failures: unknown[] = [];
  const attempt = async (stop: () => void | Promise<void>): Promise<void> => {
    try {
      await stop();
    } catch (error) {
      failures.push(error);
    }
  };
  run.windows.end();
  for (const stop of run.cleanUps) await attempt(stop);
  run.stalls.stop();
  if (signal.aborted)
    run.remarks.add({
      kind: 'stopped',
      text: `the run was stopped early: ${messageOf(signal.reason)}`,
      preventsValid: true,
    });
  if (!run.hasFailed) remarkOnLoad(run);
  observer.phase('tear down');
  await attempt(async () => {
    seen.leftovers = await driver.dispose();
  });
  await attempt(() => guardian.dismiss());
  // The driver may have lost the nodes after the last phase. Their logs are missing then.
  await attempt(() => evidence.throwIfLost());
  for (const part of [links, traffic, connections, signals, recorder]) await attempt(() => part.close());
  evidence.stop();
  if (!run.hasFailed) remarkOnLinks(run);
  if (!run.hasFailed && failures.length === 0) return;
  for (const leftover of seen.leftovers) observer.note(`not cleaned up: ${leftover}; try \`harness recover\``);
  if (!run.hasFailed) throw failures[0];
}
