/** Makes single steps, and keeps their records and their schedule. */
import type { FaultRecord } from '../../../core/evidence/index.ts';
import { messageOf } from '../../../core/util/message-of.ts';
import { msOf } from '../../../core/util/nanoseconds.ts';
import type { PlannedFault } from '../../../nemesis/index.ts';
import { entryNamed, type FaultRunnerOptions, patienceMsOf, runOne } from '../../run/index.ts';
import type { Repeat } from '../experiments/index.ts';
import type { Attempt, Step } from './step.ts';
import type { Setting } from './steps/index.ts';

/** For a quick retry, and for a process that is ending over its broken connection. */
const afterFaultMs = 300;

export class Injector {
  readonly records: FaultRecord[] = [];
  readonly schedule: PlannedFault[] = [];
  /** `false`: a node could not be started again. */
  isWhole = true;
  readonly #setting: Setting;
  readonly #runner: FaultRunnerOptions;
  readonly #beganAt: number;
  readonly #ids: Set<string>;
  #endedMs = Number.NEGATIVE_INFINITY;

  /** `taken`: the faults whose ids are in use. */
  constructor(setting: Setting, runner: FaultRunnerOptions, taken: readonly PlannedFault[]) {
    this.#setting = setting;
    this.#runner = runner;
    this.#beganAt = setting.run.clock.now();
    this.#ids = new Set(taken.map(({ id }) => id));
  }

  /** Since the window of faults began. */
  get nowMs(): number {
    return Math.round(msOf(this.#setting.run.clock.now() - this.#beganAt));
  }

  /** When `--nemesis-interval` allows the next fault. */
  get nextMs(): number {
    return Math.max(this.nowMs, this.#endedMs + (this.#setting.run.config.nemesisIntervalMs ?? 0));
  }

  faultOf({ nemesis, options, name, isUnaimed }: Step, given?: string): PlannedFault {
    let number = 1;
    while (this.#ids.has(`${nemesis}-${number}`)) number += 1;
    const id = given ?? `${nemesis}-${number}`;
    this.#ids.add(id);
    return { id, nemesis, atMs: this.nowMs, options, ...(!isUnaimed && { trial: name }) };
  }

  /** With the faults that overlapped it, as in a random pair. No repeat is in the schedule: a replay makes its own. */
  readonly repeat: Repeat = async (id) => {
    const { run, known } = this.#setting;
    const { signal } = this.#runner;
    const { records = [], steps } = known?.experiments?.faults ?? {};
    const { startedAt = 0, healedAt = 0 } = records.find((one) => one.id === id) ?? {};
    const together = records.filter(
      (one) => one.id === id || (one.startedAt < healedAt && startedAt < (one.healedAt ?? 0)),
    );
    const firstAt = Math.min(...together.map((one) => one.startedAt));
    const again = async (model: FaultRecord): Promise<FaultRecord | undefined> => {
      const step = steps?.get(model.id);
      await run.clock.sleep(msOf(model.startedAt - firstAt), signal);
      for (const tries of step === undefined ? [] : [0, 1]) {
        const { record, missed } = await this.make(step as Step, tries, signal, model);
        if (missed === undefined) return record;
      }
      return undefined;
    };
    known?.aim.tracker.touchAll();
    known?.aim.admission.open();
    return (await Promise.all(together.map(again)))[together.findIndex((one) => one.id === id)];
  };

  /** `model`: the fault that it repeats, whose random choices it shares. */
  async make(step: Step, earlierTries: number, signal: AbortSignal, model?: FaultRecord): Promise<Attempt> {
    const { run, known } = this.#setting;
    const sleep = (ms: number): Promise<void> => run.clock.sleep(ms, signal).catch(() => undefined);
    const scheduled = earlierTries === 0 && model === undefined ? step.scheduled : undefined;
    if (model === undefined) await sleep((scheduled?.atMs ?? this.nextMs) - this.nowMs);
    const fault = this.faultOf(step, scheduled?.id);
    if (step.isUnaimed) await this.#runner.awaitMoment(fault, signal).catch(() => undefined);
    const nemesis = entryNamed(run.registry.nemeses, 'nemesis', step.nemesis);
    const usual = this.#runner.limitsOf(fault);
    // It also waits for its customer, who may be slow.
    const waitMs = known?.journeys.reduce((sum, { runMs }) => sum + 5 * patienceMsOf(runMs), 0) ?? 0;
    const options = {
      ...this.#runner,
      ...(model && step.isUnaimed && { contextFor: () => this.#setting.contextFor(model) }),
      signal,
      limitsOf: () => ({ ...usual, limitMs: usual.limitMs + waitMs + 2 * (step.patienceMs ?? 0) }),
    };
    const attempt = await step.attempt(
      (own) => runOne(fault, own ? { inject: own } : nemesis, options),
      signal,
      earlierTries,
    );
    const { record } = attempt;
    // A pause or a storm that was cut short has shown less than it should.
    const missed = signal.aborted ? messageOf(signal.reason) : attempt.missed;
    if (record.targets.length > 0 || record.healedAt === undefined) {
      this.records.push(record);
      known?.experiments?.faults.add(record, step, model !== undefined);
    }
    if (missed === undefined && model === undefined) this.schedule.push(fault);
    this.#endedMs = this.nowMs;
    await sleep(Math.max(afterFaultMs, fault.atMs + (step.leastMs ?? 0) - this.nowMs));
    await this.awaitNodes();
    if (attempt.isCutShort && this.isWhole && !signal.aborted) return this.make(step, earlierTries + 1, signal, model);
    return { record, missed };
  }

  /** A node that has died is started again for the rest of the plan. */
  async awaitNodes(): Promise<void> {
    const { healthy, onUnhealthy, signal } = this.#runner;
    const { run, known } = this.#setting;
    try {
      await healthy(signal);
    } catch (error) {
      if (signal.aborted) return;
      // A backlog would keep the next faults from finding their customers.
      known?.aim.admission.close();
      const healed = await known?.instance.system.settler.heal('the faults');
      known?.aim.admission.open();
      this.isWhole = healed?.isWhole === true;
      // The judge makes a finding of a node that has died.
      if (this.isWhole && known?.experiments && known.instance.crashes.some(({ how }) => how === 'died')) return;
      onUnhealthy(this.records.at(-1)?.id ?? 'the first fault', messageOf(error));
      for (const remark of healed?.remarks ?? []) run.remarks.add(remark);
    }
  }
}
