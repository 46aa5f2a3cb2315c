/**
 * The experiments of a run under load. Each stops the arrivals, and judges the system at rest.
 *
 * - `recovery.ts`: do fresh customers get all that they should, and if not, is a fault to blame?
 * - Here: the repeats and controls that `../verdict/confirm.ts` asks for, before a harm makes the run invalid.
 */
import { breaksPromise, verdictOfEnding, wouldBeInvalid } from '../../../core/evidence/exploration.ts';
import { findingsOf } from '../../../core/evidence/findings/index.ts';
import type { RunEvidence } from '../../../core/evidence/index.ts';
import type { CheckResult } from '../../../core/history/index.ts';
import { msOf } from '../../../core/util/nanoseconds.ts';
import { Halt } from '../../baseline/index.ts';
import { defaults } from '../../config/index.ts';
import type { Look } from '../customers/audit.ts';
import type { FaultLog } from '../customers/fault-log.ts';
import { marked } from '../findings/known.ts';
import { violationsIn, withViolations } from '../findings/of-checkers.ts';
import { Bench, type BenchParts, type Repeat } from './bench.ts';
import { Recovery } from './recovery.ts';

export type { Repeat } from './bench.ts';

/** So many repeats may meet nothing, before the run gives up. */
const missesMax = 4;

export class Experiments {
  readonly faults: FaultLog;
  /** No row has a customer's id. One who isn't served could then hide another's doubled effect in the sum. */
  hasOnlySums = false;
  readonly #parts: BenchParts;
  readonly #bench: Bench;
  readonly #recovery: Recovery;
  /** The customers and sums for which `--fail-fast` has had its look. */
  readonly #cleared = new Set<string>();
  readonly #noted = new Set<string>();

  constructor(parts: BenchParts) {
    this.#parts = parts;
    this.#bench = new Bench(parts);
    this.#recovery = new Recovery(this.#bench);
    this.faults = parts.audit.recorder.faults;
  }

  /** Resolves with whether customers are served, if need be after a cure. */
  async checkRecovery(repeat: Repeat): Promise<boolean> {
    const isServing = await this.#interrupt(() => this.#recovery.check(repeat));
    this.#noteFindings();
    return isServing === true;
  }

  /** A whole plan takes minutes, and its first faults are the likeliest to find something. */
  #noteFindings(): void {
    const { audit, run } = this.#parts;
    for (const { id, headline, endings } of audit.lastRest ? findingsOf(audit.lastRest.judged) : []) {
      if (this.#noted.has(id) || !endings.some(wouldBeInvalid)) continue;
      this.#noted.add(id);
      run.observer.note(`seen so far, to be confirmed: ${headline}`);
    }
  }

  async hasLeakedLock(): Promise<boolean> {
    return (await this.#interrupt(() => this.#recovery.hasLeakedAgain())) === true;
  }

  async beforeKills(): Promise<void> {
    await this.#interrupt(async () => {
      this.#bench.keepBeforeRestart(await this.#bench.rest());
      await this.#recovery.checkShare();
    });
  }

  /** Gives a fault a period of its own, and one customer if it is aimed at a seam. */
  async apart<Result>(make: () => Promise<Result>, isAtSeam: boolean): Promise<Result> {
    const { admission } = this.#parts.aim;
    admission.isForOne = isAtSeam;
    await this.#interrupt(() => this.#bench.rest());
    const result = await make();
    await this.#interrupt(() => this.#bench.rest());
    admission.isForOne = false;
    return result;
  }

  /** For `--fail-fast`. */
  async hasViolation(repeat: Repeat): Promise<boolean> {
    const { audit, run } = this.#parts;
    const found = await this.#interrupt(async () => {
      // Under load, a snapshot also has unfinished work. So it only tells whether to look properly.
      const { customers, findings, horizonMs } = await audit.look();
      const isOverdue = (key: string | undefined): boolean =>
        customers.some((one) => one.key === key && msOf(run.clock.now() - one.to) > horizonMs);
      const suspects = findings
        .filter(
          (one) =>
            one.isOutage || one.kind === 'doubled' || ((breaksPromise(one) || one.excuse) && isOverdue(one.customer)),
        )
        .map(({ customer, ending = '' }) => customer ?? ending)
        .filter((one) => !this.#cleared.has(one));
      for (const one of suspects) this.#cleared.add(one);
      if (suspects.length === 0) return false;
      const { judged } = audit.judge((await this.#confirm(repeat)).recording);
      return marked(judged, run.secrets).endings.some(
        (one) => verdictOfEnding(one) === 'invalid' && one.knownBecause === undefined,
      );
    });
    return found === true;
  }

  /** For `--fail-fast`, which goes on after a finding of the known file. */
  async isKnownStorm(evidence: RunEvidence, result: CheckResult): Promise<boolean> {
    const { audit, run } = this.#parts;
    const look = await this.#interrupt(() => audit.look());
    if (look === undefined) return false;
    const effects = audit.judge(look.recording);
    const violations = await violationsIn({ ...evidence, effects }, { checkers: { storms: result } });
    const { endings } = marked(withViolations(effects.judged, violations), run.secrets);
    return endings.every(({ checker, knownBecause }) => checker === undefined || knownBecause !== undefined);
  }

  /** After the last fault. No customer of the load comes any more. */
  async finish(repeat: Repeat): Promise<void> {
    this.#parts.run.observer.phase('quiesce');
    await this.#interrupt(async () => {
      await this.#bench.restAfterTimers();
      await this.#confirm(repeat);
      await this.#recovery.checkShare();
    });
    this.#parts.aim.admission.close();
  }

  async #confirm(repeat: Repeat): Promise<Look> {
    const { clock, config, observer } = this.#parts.run;
    const beganAt = clock.now();
    let misses = 0;
    const counting: Repeat = async (id) => {
      const fault = await repeat(id);
      if (fault === undefined) misses += 1;
      return fault;
    };
    for (;;) {
      const isServing = await this.#recovery.check(repeat);
      const look = await this.#bench.rest();
      const isOver =
        misses >= missesMax || msOf(clock.now() - beganAt) > Math.max(config.budgetMs ?? 0, defaults.budgetMs);
      if (look.experiments.length === 0 || !isServing || isOver) return look;
      observer.phase('confirm', () => ['repeating faults on fresh customers, with controls']);
      await this.#make(look, counting);
    }
  }

  /** The repeats for customers share one wait. That for a sum needs a period of its own. */
  async #make({ experiments }: Look, repeat: Repeat): Promise<void> {
    const all = experiments.filter((one) => 'repeats' in one);
    const [first] = all;
    if (first === undefined)
      return void (await this.#bench.sendControls(
        Math.max(...experiments.flatMap((one) => ('controls' in one ? one.controls : []))),
      ));

    const repeats = first.isOfSum ? [first] : all.filter(({ isOfSum }) => !isOfSum);
    const made: (string | undefined)[] = [];
    const again = async (id: string, isApart: boolean, isAtSeam: boolean): Promise<void> => {
      made.push((await (isApart ? this.apart(() => repeat(id), isAtSeam) : repeat(id)))?.id);
      if (await this.#recovery.hasLeakedAgain()) await this.#recovery.check(repeat);
    };
    for (const id of new Set(repeats.map((one) => one.repeats))) {
      const isAtSeam = this.faults.steps.get(id)?.at?.planned !== undefined;
      await again(id, first.isOfSum, isAtSeam);
      // That costs a second, and may save a horizon.
      if (isAtSeam && !first.isOfSum) await again(id, false, isAtSeam);
    }
    const { findings } = await this.#bench.rest();
    const hasRecurred = made.every((id) => findings.some(({ fault }) => fault === id));
    if (!hasRecurred && repeats.some(({ mayBeLate }) => mayBeLate)) await this.#bench.restAfterTimers();
  }

  /** `undefined`: the run was stopped, or a store can no longer be read. */
  async #interrupt<Result>(work: () => Promise<Result>): Promise<Result | undefined> {
    const { run, aim } = this.#parts;
    try {
      return await work();
    } catch (error) {
      if (error instanceof Halt) run.doubt(error.message);
      else if (!run.signal.aborted) throw error;
      return undefined;
    } finally {
      aim.admission.open();
    }
  }
}
