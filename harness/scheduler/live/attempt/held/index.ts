/**
 * Work that a queue still holds is neither lost nor done, so an ending that looks wrong must wait for it. Brokers are
 * asked (`held` of their readers), and `in-rows.ts` finds the jobs of queues that live in a store.
 *
 * 1. What can be made due is, since real leases last minutes or hours.
 * 2. What a broker will deliver by its own clock is waited for. Under load, so is a reaper.
 * 3. What is due and not taken is lost. What comes again and again is stuck.
 */
import { msOf } from '../../../../../core/util/nanoseconds.ts';
import { type Change, type Observation, rowOf } from '../../../../baseline/index.ts';
import { defaults, formatDuration } from '../../../../config/index.ts';
import type { Held } from '../../../../targets/index.ts';
import type { AttemptContext } from '../types.ts';
import { makeDue } from '../waiting-jobs.ts';

export { claimsIn, jobsIn, pausePointsOf } from './in-rows.ts';

/** What the last look at the stores shows of the work that is unfinished. */
export interface InStores {
  readonly changes: readonly Change[];
  /** The rows of queues that no run without faults leaves. */
  readonly waiting: readonly Change[];
  readonly held: readonly Held[];
}

/** What the oracle must know once the wait is over. */
export type AfterHolds = Pick<Observation, 'busy' | 'isHeld' | 'isJobStuck'>;

const betweenLooksMs = 1000;
/** Consumers that count their tries mostly give up by the tenth. A broker's own limit is waited for if it is near. */
const deliveries = { most: 10, leftMost: 15 };

const isCircling = ({ deliveries: count = 0, deliveriesLeft = Number.POSITIVE_INFINITY }: Held): boolean =>
  count > deliveries.most && deliveriesLeft > deliveries.leftMost;

const stateOf = (one: Held): string => `${rowOf(one)} ${one.deliveries} ${one.due}`;

export class HeldWork {
  readonly #context: AttemptContext;
  /** What earlier customers have left. */
  readonly #earlier: ReadonlySet<string>;
  readonly #madeDue = new Set<string>();
  #waitedForReapersMs = 0;

  /** Call it before the first customer of an attempt. */
  static async begin(context: AttemptContext): Promise<HeldWork> {
    return new HeldWork(context, (await context.instance.system.state.held?.()) ?? []);
  }

  private constructor(context: AttemptContext, earlier: readonly Held[]) {
    this.#context = context;
    this.#earlier = new Set(earlier.filter(({ isOfAny }) => !isOfAny).map(rowOf));
  }

  /** Resolves with whether any has become due. Each is made so once for each of its deliveries. */
  async makeDue({ changes, waiting }: InStores): Promise<boolean> {
    const { ages, instance } = this.#context;
    if (!ages) return false;
    const ofBrokers = await this.#ofBrokers();
    if (ofBrokers.some(isCircling)) return false;
    const isNew = (state: string): boolean => !this.#madeDue.has(state) && this.#madeDue.add(state).size > 0;
    const messages = ofBrokers.filter((one) => one.due !== 'now' && isNew(stateOf(one)));
    const jobs = waiting.filter((job) => !ofBrokers.some((one) => rowOf(one) === rowOf(job)) && isNew(rowOf(job)));
    const count = await instance.system.state.age(messages.map(({ table, key }) => ({ table, key, isJob: true })));
    const isDue = (jobs.length > 0 && (await makeDue(this.#context, jobs, changes))) || count > 0;
    if (isDue) instance.system.settler.activity.markChanged();
    return isDue;
  }

  /** `moved`: some of it was delivered or freed, or is due now. So the stores need another horizon. */
  async outwait(first: InStores, look: () => Promise<InStores>): Promise<'moved' | AfterHolds> {
    const ofBrokers = await this.#ofBrokers();
    const circling = ofBrokers.find(isCircling);
    if (circling !== undefined)
      return { busy: { kind: 'work', text: `a message keeps coming back to ${circling.table}, and changes nothing` } };
    const awaited = [...ofBrokers, ...first.held].filter((one) => this.#isAwaited(one));
    const heldNow = async (): Promise<readonly Held[]> => [
      ...(await this.#ofBrokers()),
      ...(first.held.length > 0 ? (await look()).held : []),
    ];
    if (awaited.length > 0 && (await this.#moves(awaited, heldNow))) return 'moved';

    const isOverdue = ({ due }: Held): boolean =>
      due === 'now' || (due === 'by a reaper' && this.#context.load !== undefined);
    if (!ofBrokers.every(isOverdue)) return { isHeld: true };
    const rows = new Set(ofBrokers.map(rowOf));
    return first.waiting.length > 0 && first.waiting.every((row) => rows.has(rowOf(row))) ? { isJobStuck: true } : {};
  }

  async #ofBrokers(): Promise<readonly Held[]> {
    const all = (await this.#context.instance.system.state.held?.()) ?? [];
    return all.filter((one) => !this.#earlier.has(rowOf(one)));
  }

  /** An exploration has no time to wait for a reaper that may not exist. */
  #isAwaited(one: Held): boolean {
    const { load, outwaited } = this.#context;
    const mayCome =
      one.due === 'later' || (one.due === 'by a reaper' && this.#waitedForReapersMs < (load?.reaperMs ?? 0));
    return mayCome && !outwaited.has(`${one.due} ${one.table}`);
  }

  /** A queue that has outlasted one wait, in any lane, gets no other. */
  async #moves(awaited: readonly Held[], heldNow: () => Promise<readonly Held[]>): Promise<boolean> {
    const { instance, recorder, load, outwaited, timeLeftMs } = this.#context;
    const { clock, signal } = instance.system;
    const limitMs = load?.reaperMs ?? Math.min(defaults.budgetMs / 2, timeLeftMs());
    const [queues, limit] = [[...new Set(awaited.map(({ table }) => table))].join(', '), formatDuration(limitMs)];
    const needsReaper = awaited.some(({ due }) => due === 'by a reaper');
    const text = needsReaper
      ? `a job is still claimed (${queues}); waiting at most ${limit} for a reaper to free it`
      : `a message may come again (${queues}); waiting at most ${limit} for it`;
    recorder.announce({ name: queues, text });
    const doing = needsReaper ? 'waiting for a reaper' : 'waiting for a redelivery';
    const beganAt = clock.now();
    let hasMoved = false;
    while (!hasMoved && msOf(clock.now() - beganAt) < limitMs) {
      if (!awaited.some((one) => this.#isAwaited(one))) return false;
      await recorder.timesheet.during('horizon', () => clock.sleep(betweenLooksMs, signal), doing);
      const states = new Set((await heldNow()).map(stateOf));
      hasMoved = !awaited.every((one) => states.has(stateOf(one)));
    }
    if (needsReaper) this.#waitedForReapersMs += msOf(clock.now() - beganAt);
    if (hasMoved) return true;
    for (const { due, table } of awaited) outwaited.add(`${due} ${table}`);
    recorder.notice(
      needsReaper
        ? `no reaper has freed the claim in ${queues} within ${limit}; if yours is slower, set --budget above twice its period`
        : `${queues} has not delivered a message again within ${limit}; shorten that time, or raise --budget`,
    );
    return false;
  }
}
