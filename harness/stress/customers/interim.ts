/** Judges the customers while the plan of faults still runs. Each look stops the arrivals until the system is quiet. */
import { type EffectFinding, isViolation } from '../../../core/evidence/effects.ts';
import { breaksPromise } from '../../../core/evidence/exploration.ts';
import type { FaultRecord } from '../../../core/evidence/index.ts';
import { msOf } from '../../../core/util/nanoseconds.ts';
import { Halt, type LearningContext } from '../../baseline/index.ts';
import type { Run } from '../../run/index.ts';
import type { Aim } from '../plan/aim/index.ts';
import type { Audit } from './audit.ts';
import type { Crowd } from './crowd.ts';

export class Interim {
  /** What was wrong before the first kill. A restart may repair that, but operators leave a healthy node running. */
  wrongBeforeKills: readonly EffectFinding[] = [];
  readonly #run: Run;
  readonly #context: LearningContext;
  readonly #audit: Audit;
  readonly #crowd: Crowd;
  readonly #aim: Aim;
  /** The customers and sums that have had their look. */
  readonly #cleared = new Set<string>();

  constructor(run: Run, context: LearningContext, audit: Audit, crowd: Crowd, aim: Aim) {
    this.#run = run;
    this.#context = context;
    this.#audit = audit;
    this.#crowd = crowd;
    this.#aim = aim;
  }

  async beforeKills(faults: readonly FaultRecord[], signal: AbortSignal): Promise<void> {
    this.wrongBeforeKills = await this.#violationsAtRest(faults, signal);
  }

  /** For `--fail-fast`. */
  async hasViolation(faults: readonly FaultRecord[], signal: AbortSignal): Promise<boolean> {
    const { instance } = this.#context;
    const { customers } = this.#crowd;
    const snapshot = await instance.snapshot().catch(() => undefined);
    const isOverdue = (key: string | undefined): boolean =>
      customers.some(
        (one) => one.key === key && msOf(this.#run.clock.now() - one.to) > instance.system.settler.horizonMs,
      );
    // Under load, a snapshot also has unfinished work. So it only tells whether to look properly.
    const suspects = snapshot === undefined ? [] : this.#audit.judge(snapshot, customers).findings;
    const isSuspect = (one: EffectFinding): boolean =>
      breaksPromise(one) &&
      (one.kind === 'doubled' || isOverdue(one.customer)) &&
      !this.#cleared.has(one.customer ?? one.summary);
    if (!suspects.some(isSuspect)) return false;
    for (const one of suspects.filter(isSuspect)) this.#cleared.add(one.customer ?? one.summary);
    return (await this.#violationsAtRest(faults, signal)).length > 0 && this.#audit.busy === undefined;
  }

  async #violationsAtRest(faults: readonly FaultRecord[], signal: AbortSignal): Promise<readonly EffectFinding[]> {
    this.#run.seen.faults = faults;
    try {
      await this.#aim.drain(signal);
      await this.#audit.learnTokens();
      const { findings } = await this.#audit.settle();
      return findings.filter((one) => isViolation(one) && !this.#audit.happensWithoutFaults(one));
    } catch (error) {
      // The look after the load reports a store that can't be read.
      if (error instanceof Halt || signal.aborted) return [];
      throw error;
    } finally {
      this.#aim.admission.open();
    }
  }
}
