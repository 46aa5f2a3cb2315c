/**
 * The storms of one lane. Their verdict must not depend on what other lanes do with the cores. So a further lane only
 * screens them, and the first makes each that has not passed, if need be while the others rest. One whose findings
 * are all known is not repeated, since no repeat could make it fail the run.
 */
import { availableParallelism } from 'node:os';
import { starvationIn } from '../../../../checkers/starvation.ts';
import { whyUnproven } from '../../../../core/evidence/faults.ts';
import { type CpuSample, factsOf } from '../../../../core/evidence/index.ts';
import { storm } from '../../../../core/evidence/storm.ts';
import { clients, type PlannedFault } from '../../../../nemesis/index.ts';
import type { Learned } from '../../../learn/index.ts';
import type { Run } from '../../../runs/index.ts';
import type { Load, Rehearsal } from '../../../trials/index.ts';
import type { Step } from '../coverage/index.ts';
import { isAmplified, type JudgedStorm, judgeStorm, needsMoreLoad, type Violation } from '../findings/index.ts';
import type { Injected } from '../inject/index.ts';
import { type Share, stormLanesFor } from '../parts/index.ts';
import { stormRateOf } from './arrivals.ts';
import type { Copies } from './copies.ts';

/** With how long its load took. */
export type Played = Injected & { readonly ms: number };

interface Stage {
  /** The faults that come at their times, and so have ids already. */
  readonly timed: readonly PlannedFault[];
  /** See `withSurge`. */
  inject(fault: PlannedFault, atAnyCost: boolean): Promise<Played>;
}

type Judged = JudgedStorm | undefined;
export type IsKnown = (violation: Violation) => boolean;
type Screening = 'passed' | 'known' | 'failed' | 'undecided';

export class Storms {
  readonly #run: Run;
  readonly #copies: Copies;
  readonly #share: Share;
  readonly #isKnown: IsKnown;
  /** Also of those that were made again. */
  readonly #ids: string[] = [];
  readonly #latest = new Map<string, { readonly judged: Judged; readonly screening: Screening }>();
  /** That is a try of its own, since the first may have left a copy that must be replaced. */
  readonly #dueAlone = new Set<string>();
  readonly #failedOnce = new Set<string>();

  constructor(run: Run, copies: Copies, share: Share, isKnown: IsKnown) {
    this.#run = run;
    this.#copies = copies;
    this.#share = share;
    this.#isKnown = isKnown;
  }

  /** Tells the other lanes which of them make storms, and returns those. */
  shareOut(rehearsal: Rehearsal, rate: number, journeys: readonly Learned[]): readonly number[] {
    const { obstacle, ratePerSecond: comfortableRate, capacity = 0 } = rehearsal;
    const calls = journeys.flatMap(({ seams }) => seams).filter(({ from }) => from !== clients);
    // Each callee fails, and stalls.
    const storms = 2 * new Set(calls.map(({ to }) => to)).size;
    const areStorms = this.#run.plan.faults.map(({ nemesis }) => nemesis === storm.nemesis);
    const setting = {
      // A rate that was lowered to spare the cores must not pass for a light load.
      rate: this.#run.config.rate ?? Math.max(rate, stormRateOf(rehearsal)),
      comfortableRate,
      capacity,
      cores: availableParallelism(),
      storms,
      hasOtherTrials: areStorms.includes(false),
    };
    const { lanes } = obstacle === undefined && areStorms.includes(true) ? stormLanesFor(setting) : { lanes: [1] };
    this.#share.postStormLanes({ rate, lanes, rehearsal });
    return lanes;
  }

  /** What the checker has said of it. */
  judgementOf(trial: string): Judged {
    return this.#latest.get(trial)?.judged;
  }

  /** `undefined` if it counts in any case: the first lane has made it, and no other lane can be blamed. */
  screeningOf(trial: string): Screening | undefined {
    const { screening } = this.#latest.get(trial) ?? {};
    return this.#share.options.lane || this.#dueAlone.has(trial) ? screening : undefined;
  }

  recordOf(trial: string): ReturnType<NonNullable<Load['recordOfStorm']>> {
    return { hasFailed: this.#failedOnce.has(trial), hasPassed: this.#latest.get(trial)?.screening === 'passed' };
  }

  async make(trial: string, step: Step, stage: Stage): Promise<Played> {
    const { others } = this.#share;
    const once = (): Promise<Played> => this.#once(trial, step, stage);
    if (this.#dueAlone.delete(trial) && others !== undefined) return others.whileResting(once);
    const before = others?.count ?? 1;
    const made = await once();
    const hadCompany = Math.max(before, others?.count ?? 1) > 1;
    const { judged, screening } = this.#latest.get(trial) ?? {};
    if (hadCompany && judged !== undefined && screening === 'undecided') {
      this.#dueAlone.add(trial);
      this.#run.observer.note(`${step.name} has not passed beside other lanes, so it is made again while those rest`);
    }
    return made;
  }

  async #once(trial: string, step: Step, stage: Stage, atAnyCost = false): Promise<Played> {
    const { config, signal, observer } = this.#run;
    const made = await stage.inject(this.#faultOf(step, stage), atAnyCost);
    const judged = await judgeStorm(this.#copies.current.run, made.records);
    const screening = screeningOf(made, judged, this.#isKnown);
    this.#latest.set(trial, { judged, screening });
    if (screening === 'undecided' && hasFailedUnstarved(made, judged, this.#run.seen.cpu)) this.#failedOnce.add(trial);
    // A further lane would do so while the first wants the cores for itself.
    const mayRaise = !this.#share.options.lane && config.concurrency === undefined && !atAnyCost && !signal.aborted;
    if (!mayRaise || judged === undefined || !needsMoreLoad(judged.result)) return made;
    observer.note(`${step.name} had too few requests to be judged, so it runs again with more customers`);
    return this.#once(trial, step, stage, true);
  }

  #faultOf({ nemesis, options }: Step, { timed }: Stage): PlannedFault {
    const taken = [...[...this.#run.seen.faults, ...timed].map(({ id }) => id), ...this.#ids];
    let number = 1;
    while (taken.includes(`${nemesis}-${number}`)) number += 1;
    this.#ids.push(`${nemesis}-${number}`);
    return { id: `${nemesis}-${number}`, nemesis, atMs: 0, options };
  }
}

export function screeningOf({ records }: Played, judged: Judged, isKnown: IsKnown): Screening {
  const { result, violations = [], hasDoubts } = judged ?? {};
  if (violations.length > 0 && violations.every(isKnown) && !hasDoubts) return 'known';
  // A busy machine never excuses amplification, and a second storm might only meet an open breaker.
  if (result && isAmplified(result)) return 'failed';
  const hasHit = records.length > 0 && records.every((record) => whyUnproven(record) === undefined);
  return hasHit && (result?.verdict ?? 'valid') === 'valid' ? 'passed' : 'undecided';
}

/** No busy machine explains its failure, so a second storm that passes doesn't undo it. */
export function hasFailedUnstarved(
  { records }: Played,
  judged: Judged,
  cpu: readonly CpuSample[] | undefined,
): boolean {
  const [facts] = records.flatMap((record) => factsOf(record, storm) ?? []);
  if (facts === undefined || judged?.result.verdict !== 'invalid') return false;
  const [fromMs, toMs] = [1000 * facts.failing.from, 1000 * facts.watchedUntil];
  return (starvationIn(cpu, fromMs, toMs)?.forMs ?? 0) <= (toMs - fromMs) / 4;
}
