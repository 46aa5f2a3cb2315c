/**
 * Work that a queue still holds is neither lost nor done, so an ending that looks wrong must wait for it. Brokers are
 * asked (`held` of their readers), and `in-rows.ts` finds the jobs of queues that live in a store.
 *
 * 1. After a fault, what can be made due is, since real leases last minutes or hours. Without one, work that needs
 *    this is a finding.
 * 2. What a broker will deliver by its own clock is waited for. Under load, so is a reaper.
 * 3. What is due and not taken is lost. What comes again and again is stuck.
 *
 * An ending that looks right waits too, if a delayed retry may still spoil it.
 */

import type { Change, Observation } from '../../../../../checkers/effects/index.ts';
import { msOf } from '../../../../../core/util/nanoseconds.ts';
import { defaults, formatDuration } from '../../../../config/index.ts';
import { rowOf } from '../../../../learn/index.ts';
import type { ExpiringKey, Held } from '../../../../system/index.ts';
import type { AttemptContext } from '../types.ts';
import { makeDue } from '../waiting-jobs.ts';
import { Locks } from './locks.ts';

export { claimsIn, jobsIn, pausePointsOf } from './in-rows.ts';
export { UsualDelays } from './usual-delays.ts';

/** What the last look at the stores shows of the work that is unfinished. */
export interface InStores {
  readonly changes: readonly Change[];
  /** The rows of queues that no run without faults leaves. */
  readonly waiting: readonly Change[];
  readonly held: readonly Held[];
}

/** What the oracle must know once the wait is over. */
export type AfterHolds = Pick<Observation, 'busy' | 'isHeld' | 'isJobStuck'>;

/** Those of an attempt. A finding stands only once its faults are repeated. */
type Faults = 'none' | 'screened' | 'repeated';

const betweenLooksMs = 1000;
/**
 * Consumers that count their tries mostly give up by the tenth. A broker's own limit is waited for if it is near. Once
 * a queue has had such a message, a few deliveries are enough for a trial, but not to confirm its finding.
 */
const deliveries = { most: 10, mostAgain: 3, leftMost: 15 };

/** A queue may make a new row for each retry, for ever. */
const roundsMax = 30;

const stateOf = (one: Held): string => `${rowOf(one)} ${one.deliveries} ${one.due}`;

export class HeldWork {
  readonly #context: AttemptContext;
  readonly #faults: Faults;
  /** What earlier customers have left, in brokers and as keys that expire. */
  readonly #earlier: ReadonlySet<string>;
  readonly #locks: Locks;
  readonly #madeDue = new Set<string>();
  /** By message: the deliveries that a lasting fault has caused. */
  readonly #underFault = new Map<string, number>();
  #rounds = 0;
  #waitedForReapersMs = 0;
  #firstWaitAt: number | undefined;

  /** Call it before the first customer of an attempt. */
  static async begin(context: AttemptContext, faults: Faults): Promise<HeldWork> {
    const hasFaults = faults !== 'none';
    const { state } = context.instance.system;
    const held = (await state.held?.()) ?? [];
    context.usualDelays.learn(held, hasFaults);
    const keys = (hasFaults && (await state.expiring?.())) || [];
    return new HeldWork(
      context,
      faults,
      held.filter(({ isOfAny, isDelay }) => !isOfAny && !isDelay),
      keys,
    );
  }

  private constructor(context: AttemptContext, faults: Faults, held: readonly Held[], keys: readonly ExpiringKey[]) {
    this.#faults = faults;
    this.#context = context;
    this.#earlier = new Set([...held, ...keys].map(rowOf));
    this.#locks = new Locks(context.instance.system.state, keys);
  }

  /** Resolves with whether any has become due. Each is made so once for each of its deliveries. */
  async makeDue({ changes, waiting }: InStores): Promise<boolean> {
    const { ages, instance } = this.#context;
    if (!ages || this.#faults === 'none' || this.#rounds >= roundsMax) return false;
    const ofBrokers = await this.inBrokers();
    if (ofBrokers.some(this.#isCircling) || (this.#rounds > 0 && ofBrokers.length > 0 && (await this.#mayBeLocked())))
      return false;
    const isNew = (state: string): boolean => !this.#madeDue.has(state) && this.#madeDue.add(state).size > 0;
    const messages = ofBrokers.filter((one) => one.due !== 'now' && isNew(stateOf(one)));
    const inStores = waiting.filter((job) => !ofBrokers.some((one) => rowOf(one) === rowOf(job)));
    const wasPutOff = inStores.length > 0 && (await this.#hurryWithLocks(inStores));
    const jobs = inStores.filter((job) => isNew(rowOf(job)));
    const count = await instance.system.state.age(messages.map(({ table, key }) => ({ table, key, isJob: true })));
    const isDue = (jobs.length > 0 && (await makeDue(this.#context, jobs, changes))) || count > 0 || wasPutOff;
    if (isDue) instance.system.settler.activity.markChanged();
    this.#rounds += Number(isDue);
    return isDue;
  }

  /** `moved`: some of it was delivered or freed, or is due now. So the stores need another horizon. */
  async outwait(first: InStores, look: () => Promise<InStores>): Promise<'moved' | AfterHolds> {
    const ofBrokers = await this.inBrokers();
    const circling = ofBrokers.find(this.#isCircling);
    if (circling !== undefined && !(await this.#mayBeLocked())) {
      this.#context.outwaited.add(`circling ${circling.table}`);
      return { busy: { kind: 'work', text: `a message keeps coming back to ${circling.table}, and changes nothing` } };
    }
    const awaited = [...ofBrokers, ...first.held].filter((one) => this.#isAwaited(one));
    const heldNow = async (): Promise<readonly Held[]> => [
      ...(await this.inBrokers()),
      ...(first.held.length > 0 ? (await look()).held : []),
    ];
    if (awaited.length > 0 && (await this.#moves(awaited, heldNow))) return 'moved';

    const isOverdue = ({ due }: Held): boolean =>
      due === 'now' || (due === 'by a reaper' && this.#context.load !== undefined && this.#context.ages);
    if (!ofBrokers.every(isOverdue)) return { isHeld: true };
    const rows = new Set(ofBrokers.map(rowOf));
    return first.waiting.length > 0 && first.waiting.every((row) => rows.has(rowOf(row))) ? { isJobStuck: true } : {};
  }

  /** For an ending that looks right. Resolves with whether a message has come, so that the stores need another look. */
  async outwaitRetries(): Promise<boolean> {
    const retries = (await this.inBrokers()).filter(({ due, isOfAny }) => due === 'later' && !isOfAny);
    const awaited = retries.filter((one) => this.#isAwaited(one));
    if (awaited.length > 0 && (await this.#moves(awaited, () => this.inBrokers()))) return true;
    const names = new Set(retries.map(({ table }) => `${table}/delayed`));
    const cause = this.#faults === 'none' ? 'a customer' : 'a fault';
    const questions = [...names].map((name) => ({
      name,
      text: `${cause} has left a message in ${name}, and what it will do was not seen; shorten its delay`,
    }));
    this.#context.recorder.ask(questions.filter(({ name }) => !this.#context.rulings.isIgnored(name)));
    return false;
  }

  async isAnyInBrokers(): Promise<boolean> {
    return (await this.inBrokers()).length > 0;
  }

  /** While every try fails, a message rightly keeps coming back. Call it when such a fault ends. */
  async forgetDeliveries(): Promise<void> {
    for (const one of await this.inBrokers()) this.#underFault.set(rowOf(one), one.deliveries ?? 0);
  }

  readonly #isCircling = (one: Held): boolean => {
    const { table, deliveriesLeft = Number.POSITIVE_INFINITY } = one;
    const count = (one.deliveries ?? 0) - (this.#underFault.get(rowOf(one)) ?? 0);
    const isKnown = this.#faults === 'screened' && this.#context.outwaited.has(`circling ${table}`);
    return count > (isKnown ? deliveries.mostAgain : deliveries.most) && deliveriesLeft > deliveries.leftMost;
  };

  /** Without what earlier customers have left, and what every customer leaves. */
  async inBrokers(): Promise<readonly Held[]> {
    const all = (await this.#context.instance.system.state.held?.()) ?? [];
    return all.filter((one) => !this.#earlier.has(rowOf(one)) && !this.#context.usualDelays.has(one));
  }

  async #hurryWithLocks(jobs: readonly Change[]): Promise<boolean> {
    const { clock, signal } = this.#context.instance.system;
    await this.#locks.watch(jobs, await this.#newKeys(), (ms) => clock.sleep(ms, signal));
    return this.#locks.hurry(jobs, await this.#newKeys());
  }

  /** A worker may leave a message for later until a lock has expired. Hurrying would only use up its deliveries. */
  async #mayBeLocked(): Promise<boolean> {
    return (await this.#newKeys()).length > 0;
  }

  /** Those of this attempt that expire within the longest wait. */
  async #newKeys(): Promise<readonly ExpiringKey[]> {
    const keys = (await this.#context.instance.system.state.expiring?.()) ?? [];
    return keys.filter((key) => !this.#earlier.has(rowOf(key)) && key.endsMs - Date.now() < this.#limitMs);
  }

  get #limitMs(): number {
    return this.#context.load?.reaperMs ?? Math.min(defaults.budgetMs / 2, this.#context.timeLeftMs());
  }

  /** An exploration has no time to wait for a reaper that may not exist. */
  #isAwaited(one: Held): boolean {
    const { load, outwaited, instance } = this.#context;
    // A message that keeps coming after long waits would otherwise hold up its lane for an hour.
    const now = instance.system.clock.now();
    if (msOf(now - (this.#firstWaitAt ?? now)) > 2 * this.#limitMs) return false;
    const mayCome =
      one.due === 'later' || (one.due === 'by a reaper' && this.#waitedForReapersMs < (load?.reaperMs ?? 0));
    return mayCome && !outwaited.has(this.#waitFor(one));
  }

  /** Without faults nothing is made due, so a wait that was in vain there says nothing about one after a fault. */
  #waitFor({ due, table }: Held): string {
    return `${due} ${table}${this.#faults === 'none' ? ' without faults' : ''}`;
  }

  /** A queue that has outlasted one wait, in any lane, gets no other. */
  async #moves(awaited: readonly Held[], heldNow: () => Promise<readonly Held[]>): Promise<boolean> {
    const { instance, recorder, outwaited } = this.#context;
    const { clock, signal } = instance.system;
    const limitMs = this.#limitMs;
    const [queues, limit] = [[...new Set(awaited.map(({ table }) => table))].join(', '), formatDuration(limitMs)];
    const needsReaper = awaited.some(({ due }) => due === 'by a reaper');
    const text = needsReaper
      ? `a job is still claimed (${queues}); waiting at most ${limit} for a reaper to free it`
      : `a message may come again (${queues}); waiting at most ${limit} for it`;
    recorder.announce({ name: queues, text });
    const doing = needsReaper ? 'waiting for a reaper' : 'waiting for a redelivery';
    const beganAt = clock.now();
    this.#firstWaitAt ??= beganAt;
    let hasMoved = false;
    while (!hasMoved && msOf(clock.now() - beganAt) < limitMs) {
      if (!awaited.some((one) => this.#isAwaited(one))) return false;
      await recorder.timesheet.during('horizon', () => clock.sleep(betweenLooksMs, signal), doing);
      const states = new Set((await heldNow()).map(stateOf));
      hasMoved = !awaited.every((one) => states.has(stateOf(one)));
    }
    if (needsReaper) this.#waitedForReapersMs += msOf(clock.now() - beganAt);
    if (hasMoved) return true;
    for (const one of awaited) outwaited.add(this.#waitFor(one));
    recorder.notice(
      needsReaper
        ? `no reaper has freed the claim in ${queues} within ${limit}; if yours is slower, set --budget above twice its period`
        : `${queues} has not delivered a message again within ${limit}; shorten that time${this.#context.load ? ', or raise --budget' : ''}`,
    );
    return false;
  }
}
