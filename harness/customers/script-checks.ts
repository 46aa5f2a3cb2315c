/**
 * Asks built-in checkers about all that an instance has done so far. Only violations count, since one trial leaves most
 * of their properties unexercised.
 */
import type { RunEvidence } from '../../core/evidence/index.ts';
import type { CheckOutcome } from '../../core/evidence/journeys.ts';
import { withDeadline } from '../../core/util/deadline.ts';
import { defined } from '../../core/util/defined.ts';
import { messageOf } from '../../core/util/message-of.ts';
import {
  checkLimits,
  type Deployment,
  flush,
  gather,
  pendingWorkIn,
  type Run,
  type Stage,
  trafficFilter,
} from '../runs/index.ts';

const readingsMax = 5;
const violationsMax = 3;
const pauseMs = 500;

/** The system must be idle. */
export async function openChecks(
  run: Run,
  { addresses }: Deployment,
  { activity }: Stage,
  names: readonly string[],
): Promise<() => Promise<CheckOutcome>> {
  const { target, registry, recorder, seen, signal, clock, limits, deploymentOptions } = run;
  const checkers = names.flatMap((wanted) => registry.checkers.filter(({ name }) => name === wanted));
  await flush(run);
  const before = await gather(run);
  // The file of the traffic would take longer to read with each trial.
  const isRead = trafficFilter({ checkers }, before);
  const traffic = before.traffic.filter(isRead);
  run.links.onTraffic((record) => void (isRead(record) && traffic.push(record)));

  const readLedger = async (): Promise<object | undefined> => {
    for (let reading = 1; ; reading += 1) {
      try {
        return await withDeadline(signal, limits.finalReadsMs, async (deadline) =>
          target.finalReads?.(addresses, target.keysOfInterest(traffic), deploymentOptions, deadline),
        );
      } catch (cause) {
        if (reading === readingsMax) throw new Error(`the final reads failed: ${messageOf(cause)}`, { cause });
        await clock.sleep(pauseMs, signal);
      }
    }
  };
  const check = async (): Promise<CheckOutcome> => {
    const ledger = await activity.ownReads.during(readLedger);
    const history = [...recorder.operations];
    const evidence: RunEvidence = {
      ...before,
      history,
      traffic: [...traffic],
      faults: seen.faults,
      ...defined({ ledger }),
    };
    const found: string[] = [];
    for (const checker of checkers) {
      const result = await checker.check(evidence, checkLimits);
      if (result.verdict !== 'invalid') continue;
      const violations = result.evidence.filter(({ kind }) => kind === 'violation');
      const summaries = (violations.length === 0 ? [result] : violations).map(({ summary }) =>
        summary.replace(/\.$/, ''),
      );
      const more = summaries.length > violationsMax ? `; and ${summaries.length - violationsMax} more` : '';
      found.push(`${checker.name} finds: ${summaries.slice(0, violationsMax).join('; ')}${more}`);
    }
    if (found.length > 0) return { is: 'failed', message: found.join('; and ') };
    // The checkers excuse unfinished work, because they are told of no wait. The trial waits for the horizon.
    const pending = ledger && pendingWorkIn(ledger);
    return pending === undefined ? { is: 'held' } : { is: 'failed', message: `work stays unfinished: ${pending}` };
  };
  return () => check().catch((error: unknown) => ({ is: 'error', message: messageOf(error) }));
}
