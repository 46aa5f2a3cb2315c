/**
 * Only a seen repair is a repair. A repetition shows that the system can repair an absence, but not that it has done so
 * for the customer who had it first: a retry may be forgotten only once. So those customers are looked at again, while
 * their copy of the system is still there. Such a look also finds late work that has come twice.
 */
import { isOpen, type JudgedEnding } from '../../../../checkers/effects/index.ts';
import { isAbsence, wouldBeInvalid } from '../../../../core/evidence/exploration.ts';
import { msOf } from '../../../../core/util/nanoseconds.ts';
import { lookPauseMs } from '../../../runs/index.ts';
import {
  entriesOf,
  type Fact,
  type Harm,
  hasSlowRepair,
  horizonMsIn,
  isFault,
  type Standing,
  sortOf,
  suspectsIn,
} from '../../verdict/index.ts';
import {
  type AttemptContext,
  type CrowdLook,
  type Instances,
  type JudgedCustomer,
  readLateChanges,
  seeTimers,
} from '../attempt/index.ts';
import type { OtherLanes, Recorder } from '../record/index.ts';

/** What this needs of the lane that owns it. */
interface Lane {
  readonly instances: Instances;
  readonly recorder: Recorder;
  readonly options: { readonly failFast: boolean; readonly others?: Pick<OtherLanes, 'haveFound'> | undefined };
}

/** Only the customer's second try, or its reads, show whether it is over. */
export const needsCustomer = ({ ending }: Standing): boolean =>
  ['locked out', 'stale', 'unreadable'].includes(ending.kind);

/** One customer with an absence. */
interface Waiting {
  readonly finding: Pick<JudgedEnding, 'id' | 'kind' | 'harmed'>;
  isServed: boolean;
}

interface LeftCrowd {
  readonly customers: ReadonlyMap<string, Waiting>;
  /** Absent: its copy is gone. */
  judgeNow: (() => CrowdLook) | undefined;
  /** Gets the customers whose late work has come twice. Absent: their trials are made alone anyway. */
  readonly onDoubled: ((look: CrowdLook) => Promise<void>) | undefined;
  /** The ids of the doubles that the log has already. One that is known must not hide another. */
  readonly doubles: Set<string>;
}

export class Unserved {
  /** By the number of the crowd. */
  readonly #crowds = new Map<number, LeftCrowd>();
  /** The attempts whose customers were still waiting after the timers, before a kill could serve them. */
  readonly #overdue = new Set<number>();
  /** Those whose customers the system has left waiting, while it served their repetitions. */
  readonly #passedOver = new Set<number>();

  /** A storm or a soak has itself waited for what would make the run invalid. */
  addCrowd(
    number: number,
    purpose: Fact<'crowded'>['purpose'],
    look: CrowdLook,
    later: Pick<LeftCrowd, 'judgeNow' | 'onDoubled'>,
  ): void {
    const waiting = look.customers.flatMap(({ customer: { key }, finding }) =>
      isOpen(finding) &&
      isAbsence(finding) &&
      !finding.hasFailedCheck &&
      (purpose === 'group' || !wouldBeInvalid(finding))
        ? [[key, { finding, isServed: false }] as const]
        : [],
    );
    const doubles = new Set(look.customers.flatMap((one) => doubleOf(one) ?? []));
    if (waiting.length > 0 || later.onDoubled)
      this.#crowds.set(number, { ...later, customers: new Map(waiting), doubles });
  }

  /** Have all customers of this crowd who had this harm been seen with their effects since? */
  areServed(crowd: number, { ending }: Harm): boolean {
    const own = [...(this.#crowds.get(crowd)?.customers.values() ?? [])].filter((one) => one.finding.id === ending.id);
    return own.length > 0 && own.every(({ isServed }) => isServed);
  }

  /** Call it after a shared wait that has repaired its repetition, and so shows that its rows can be told apart. */
  afterRepair(context: AttemptContext, suspect: Standing): void {
    if (this.#overdue.has(suspect.attempt) || lacksItsEffects(context, suspect)) this.#passedOver.add(suspect.attempt);
  }

  /** `false` also if that can't be told. */
  isPassedOver({ attempt }: Standing): boolean {
    return this.#passedOver.has(attempt);
  }

  /** Waits for the customers of that crowd, whose harms are about to be judged. */
  async beforeRepeat(lane: Lane, crowd: number): Promise<void> {
    const own = this.#crowds.get(crowd);
    if (own?.judgeNow && (await this.#look(lane))) await this.#outlast(lane, () => waitingIn([own]));
  }

  /**
   * A restart may serve them, and so hide that no timer does. The kills are held up only if the system has served
   * others late.
   */
  async beforeKills(lane: Lane): Promise<void> {
    const { log } = lane.recorder;
    if ((this.#present.length === 0 && suspectsIn(log).length === 0) || !(await this.#look(lane))) return;
    const hasServed = this.#present.some(({ customers }) => customers.values().some(({ isServed }) => isServed));
    if (!hasServed && !hasSlowRepair(log) && !entriesOf(log, 'late').some(({ isRight }) => isRight)) return;
    const context = await lane.instances.open();
    const suspects = (): readonly Standing[] => suspectsIn(log).filter((one) => lacksItsEffects(context, one));
    const waiting = (): readonly Waiting['finding'][] =>
      newAmong(lane, [...waitingIn(this.#present), ...suspects().map(({ ending }) => ending)]);
    if (!(await this.#outlast(lane, waiting))) return;
    for (const { attempt } of suspects()) this.#overdue.add(attempt);
    for (const crowd of this.#present) crowd.judgeNow = undefined;
  }

  /** A reset takes the suspects' customers with it, also those whose ending had its wait in another trial. */
  async beforeReset(lane: Lane): Promise<void> {
    const context = lane.instances.isOpen ? await lane.instances.open() : undefined;
    if (context && suspectsIn(lane.recorder.log).some((one) => lacksItsEffects(context, one)))
      await this.beforeKills(lane);
    if (waitingIn(this.#present).length > 0 && (await this.#look(lane)))
      await this.#outlast(lane, () => newAmong(lane, waitingIn(this.#present)));
    for (const crowd of this.#crowds.values()) crowd.judgeNow = undefined;
  }

  /**
   * The last watch has given the system's timers their time. They may have changed the rows of served customers too.
   */
  async afterWatch(lane: Lane): Promise<void> {
    const hasChanged = entriesOf(lane.recorder.log, 'late').some(({ isOfCrowd }) => isOfCrowd);
    if (!(hasChanged || waitingIn(this.#present).length > 0) || !(await this.#look(lane))) return;
    for (const crowd of hasChanged ? this.#crowds.values() : []) if (crowd.onDoubled) await judgeAgain(crowd);
  }

  get #present(): readonly LeftCrowd[] {
    return [...this.#crowds.values()].filter(({ judgeNow, customers }) => judgeNow !== undefined && customers.size > 0);
  }

  /** Resolves with `false` if the system is in no state for it. */
  async #look({ instances }: Lane): Promise<boolean> {
    const context = instances.isOpen ? await instances.open() : undefined;
    if (!context?.instance.isWhole) return false;
    await readLateChanges(context);
    for (const crowd of this.#present.filter((one) => waitingIn([one]).length > 0)) await judgeAgain(crowd);
    return true;
  }

  /**
   * Until none is waiting. Resolves with whether some have outlasted the timers instead, counted from the last fault.
   */
  async #outlast(lane: Lane, waiting: () => readonly Waiting['finding'][]): Promise<boolean> {
    const { recorder, instances, options } = lane;
    if (waiting().length === 0) return false;
    const context = await instances.open();
    const { clock, signal } = context.instance.system;
    const timersMs = await seeTimers(context);
    const untilMs = (recorder.log.findLast(isFault)?.atMs ?? 0) + timersMs;
    if (timersMs <= horizonMsIn(recorder.log) || untilMs - recorder.nowMs > context.timeLeftMs()) return false;
    while (waiting().length > 0 && recorder.nowMs < untilMs) {
      if (options.failFast && options.others?.haveFound) return false;
      await recorder.timesheet.during(
        'horizon',
        () => clock.sleep(lookPauseMs.whenCalm, signal),
        'waiting for a repair',
      );
      await this.#look(lane);
    }
    const left = waiting();
    for (const finding of left) context.outwaited.add(`unserved ${sortOf(finding)}`);
    return left.length > 0;
  }
}

/** The id of its ending, if that is a double. With an excuse, it is still to review. */
const doubleOf = ({ finding }: JudgedCustomer): string | undefined =>
  isOpen(finding) && [finding, ...(finding.excuses ?? [])].some(({ kind }) => kind === 'doubled')
    ? finding.id
    : undefined;

async function judgeAgain({ customers, judgeNow, onDoubled, doubles }: LeftCrowd): Promise<void> {
  const look = judgeNow?.();
  for (const { customer, finding } of look?.customers ?? [])
    if (!isOpen(finding)) Object.assign(customers.get(customer.key) ?? {}, { isServed: true });
  // If work was still due, its changes don't count as late, so nothing else would see it come twice.
  const isNew = (id: string | undefined): boolean => id !== undefined && !doubles.has(id);
  const doubled = look?.customers.filter((one) => isNew(doubleOf(one))) ?? [];
  if (look === undefined || doubled.length === 0) return;
  for (const id of doubled.flatMap((one) => doubleOf(one) ?? [])) doubles.add(id);
  await onDoubled?.({ ...look, customers: doubled, ofAll: [] });
}

const waitingIn = (crowds: readonly LeftCrowd[]): readonly Waiting['finding'][] =>
  crowds.flatMap(({ customers }) => [...customers.values()].flatMap((one) => (one.isServed ? [] : one.finding)));

/** A sort of absence that has outlasted the timers once holds up nothing again. */
const newAmong = ({ instances }: Lane, all: readonly Waiting['finding'][]): readonly Waiting['finding'][] =>
  all.filter((one) => !['unserved', 'lasting'].some((how) => instances.options.outwaited.has(`${how} ${sortOf(one)}`)));

/** By the last read of the stores. A store that was killed since may have lost what would have served it. */
function lacksItsEffects(context: AttemptContext, suspect: Standing): boolean {
  const { openEndings, instance } = context;
  const { attempt, beganMs } = suspect;
  const { ends, state } = instance.system;
  const mayBeForgotten = ends.some(
    ({ node, at }) => msOf(at) > beganMs && (state.survives.get(instance.roleOf(node)) ?? 'a kill') !== 'a kill',
  );
  return !mayBeForgotten && !needsCustomer(suspect) && openEndings.lacksOwnEffect(context, attempt);
}
