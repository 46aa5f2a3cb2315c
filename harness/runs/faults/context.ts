/** What a fault gets of a run, and how long it may take. */
import { defined } from '../../../core/util/defined.ts';
import type { Calibration, NemesisContext, PlannedFault } from '../../../nemesis/index.ts';
import { createRandom } from '../../workloads/index.ts';
import type { Deployment } from '../deploy/index.ts';
import type { Run } from '../run.ts';
import type { FaultLimits } from './fault-deadline.ts';
import { probeOf } from './target-probe.ts';

/** More time than any driver or node needs to heal a fault. */
const giveUpMs = 45_000;

/** Where the harness doesn't restart nodes itself, a fault can't end before they are back. */
export function limitsOf({ driver }: Run, limitMs: number): FaultLimits {
  const waitMs = driver.restartsNodes?.longestMs ?? 0;
  return { limitMs: limitMs + waitMs, graceMs: giveUpMs + waitMs };
}

export function contextFor(
  run: Run,
  fault: Pick<PlannedFault, 'id'>,
  deployment: Deployment,
  calibration?: Calibration,
): NemesisContext {
  const { driver, links, clock, observer, config, target, limits, deploymentOptions } = run;
  const random = createRandom(config.seed, `nemesis/${fault.id}`);
  return {
    driver,
    plane: links,
    target: probeOf({
      target,
      deployment,
      leaseMs: config.leaseMs,
      healthyMs: limits.healthyMs,
      faultKey: deploymentOptions.faultKey,
      ...defined({ calibration, backgroundWork: run.seen.backgroundWork, traffic: run.seen.traffic }),
    }),
    now: clock.now,
    sleep: clock.sleep,
    random: () => random.float(),
    note: (message) => observer.note(`${fault.id}: ${message}`),
  };
}
