/**
 * Keeps a fault that fails every try in place until its caller gives up. A queue's back-off may last for days, so the
 * job or message is made due after each try. It ends in one of three ways:
 *
 * - The tries stop, and no queue holds the work. If the request then comes again after all, that is a question.
 * - They outnumber the limit of every usual library, so the caller is taken to retry for ever.
 * - They come too slowly to get that far, which is a question.
 */

import {
  type Change,
  isDeadJob,
  isOpen,
  namesPurchase,
  sweepOf,
  tablesOf,
} from '../../../../checkers/effects/index.ts';
import type { TrafficRecord } from '../../../../core/evidence/index.ts';
import { isRead } from '../../../../core/evidence/steps.ts';
import { counted } from '../../../../core/util/counted.ts';
import { msOf } from '../../../../core/util/nanoseconds.ts';
import { clients } from '../../../../nemesis/index.ts';
import { defaults, formatDuration } from '../../../config/index.ts';
import { aboutTables } from '../../../learn/index.ts';
import { bringsWork, type PlannedFailure, type SeenSeam } from '../../../plan/index.ts';
import { type ArmedFault, everyAttemptMs } from '../../../runs/index.ts';
import { requestName } from '../../../workloads/index.ts';
import { entriesOf } from '../../verdict/index.ts';
import type { HeldWork } from './held/index.ts';
import type { Injected, Progress } from './inject.ts';
import { readChanges, seenIn } from './look.ts';
import type { Attempt, AttemptContext } from './types.ts';
import { makeDue, waitingJobsIn } from './waiting-jobs.ts';

export type GivenUp = Pick<Injected, 'deadLetters' | 'missed' | 'hasOutlastedPolls'>;

/**
 * Sidekiq and Asynq make 26 tries by default, and no usual library makes more. Once a run knows that a request has no
 * end, its further trials need only more tries than an SDK makes.
 */
const triesMax = { ofLibraries: 26, onceKnown: 5 };
const lookMs = 100;
/** After a failed try, its worker needs a moment to put the job off. */
const putOffMs = 300;
/** A back-off doubles its pause, and adds jitter. */
const backOffGrowthMax = 3;

export class GivingUp {
  readonly #context: AttemptContext;
  readonly #attempt: Attempt;
  readonly #held: HeldWork;
  readonly #seam: SeenSeam;
  /** Of its question. */
  readonly #name: string;
  readonly #beganAt: number;
  /** The last failed try: when it came, after which pause, and how often its caller had taken work from a queue. */
  #last = { hits: 0, atMs: 0, pauseMs: 0, takes: 0 };
  /**
   * The runs of the job that are over: how many, their hits in all, and those of the last, since an SDK may retry
   * within a run. Absent: nothing shows that a queue brings the tries.
   */
  #runs: { readonly count: number; readonly hits: number; readonly hitsOfLast: number } | undefined;
  /**
   * When the work was last hurried, and since when a try is awaited: since the last one, or what may bring the next.
   */
  #hurriedMs = 0;
  #awaitedMs = 0;
  #isMadeDue = false;
  #hasSkippedTime = false;
  /** The messages whose last delivery is over or under way. A worker that acknowledges one has dropped its work. */
  readonly #exhausted = new Set<string>();
  /** The nodes whose last request was a poll that found something, and how many tries have followed such a poll. */
  readonly #readers = new Set<string>();
  #reads = 0;
  /** The customer's key, if the request has it. */
  #key: string | undefined;

  /** Create it before the visit. */
  constructor(context: AttemptContext, attempt: Attempt, held: HeldWork, { seam }: PlannedFailure) {
    this.#context = context;
    this.#attempt = attempt;
    this.#held = held;
    this.#seam = seam;
    this.#name = `${seam.from} retries ${seam.name}`;
    this.#beganAt = context.instance.system.clock.now();
  }

  /** Call it at the fault's first hit. Resolves when the fault is to be healed. */
  async outlast(armed: ArmedFault, progress: Progress): Promise<GivenUp> {
    const givenUp = await this.#untilGivenUp(armed, progress);
    await this.#held.forgetDeliveries();
    const last = progress.visit?.steps.at(-1);
    return { ...givenUp, ...(last && isRead(last.name) && { hasOutlastedPolls: true }) };
  }

  async #untilGivenUp({ fault, heal }: ArmedFault, progress: Progress): Promise<GivenUp> {
    const { instance, outwaited, load, timeLeftMs } = this.#context;
    const { clock, signal, settler, plane } = instance.system;
    const firstMs = this.#nowMs;
    const limitMs = Math.max(load?.reaperMs ?? defaults.budgetMs / 2, settler.horizonMs);
    const stop = plane.onTraffic((record) => {
      if (this.#isTry(record)) this.#key ??= record.journeys?.[0];
      if (instance.roleOf(record.from) !== this.#seam.from) return;
      this.#noteMessages(record);
      this.#noteRead(record);
    });
    try {
      for (; !signal.aborted; await clock.sleep(lookMs)) {
        if (fault.hits > this.#last.hits) this.#noteTry(fault.hits);
        const ms = this.#nowMs - firstMs;
        const isLong = ms >= Math.max(settler.horizonMs, everyAttemptMs.atMost);
        if (this.#isEndless(isLong)) break;
        if (isLong && timeLeftMs() <= 0) return { missed: 'the budget ended before its caller gave up' };
        if (ms >= limitMs && !this.#isEndInReach(ms)) {
          this.#ask(counted`had not given up after ${this.#tries} tr[y|ies] in ${formatDuration(limitMs)}`, '--budget');
          break;
        }
        if (!(await this.#hasStopped(progress, isLong))) continue;
        this.#askIfItComesAgain();
        return await this.#deadLetters(this.#hasSkippedTime || this.#last.atMs - firstMs >= settler.horizonMs);
      }
      signal.throwIfAborted();
      outwaited.add(this.#name);
      await heal();
      // By now its back-off may be longer than any wait.
      if (this.#runs !== undefined) await this.#hurry(progress, true);
      return {};
    } finally {
      stop();
    }
  }

  get #nowMs(): number {
    return msOf(this.#context.instance.system.clock.now() - this.#beganAt);
  }

  get #tries(): number {
    const { count = 0, hits = 0, hitsOfLast = 1 } = this.#runs ?? {};
    return count + Math.ceil((this.#last.hits - hits) / hitsOfLast);
  }

  #noteTry(hits: number): void {
    const [last, atMs] = [this.#last, this.#nowMs];
    const { seen } = this.#context.instance.seams;
    const takes = this.#reads + seen.filter((one) => one.from === this.#seam.from && bringsWork(one)).length;
    if (last.hits > 0 && (takes > last.takes || this.#isMadeDue)) {
      const { count = 0, hits: earlier = 0 } = this.#runs ?? {};
      this.#runs = { count: count + 1, hits: last.hits, hitsOfLast: last.hits - earlier };
    }
    this.#last = { hits, atMs, pauseMs: last.hits > 0 ? atMs - last.atMs : 0, takes };
    this.#hasSkippedTime ||= this.#isMadeDue;
    this.#isMadeDue = false;
    this.#awaitedMs = atMs;
  }

  /** A worker that locks its job, or only reads it, changes nothing when it takes it again. */
  #noteRead(record: TrafficRecord): void {
    const { background } = this.#context.instance.system.settler.activity;
    const hadRead = this.#readers.delete(record.from);
    if (this.#isTry(record)) this.#reads += Number(hadRead);
    else if (record.effect === 'none' && background.periodOfFruitful(record) !== undefined)
      this.#readers.add(record.from);
  }

  #noteMessages({ purpose, redelivery, messages = [] }: TrafficRecord): void {
    for (const message of messages)
      if (purpose === 'delivery' && redelivery?.left === 0) this.#exhausted.add(message);
      else if (purpose === 'ack' && redelivery === undefined) this.#exhausted.delete(message);
  }

  /** A tight loop makes many tries before its deadline, so the tries must also have lasted a horizon. */
  #isEndless(isLong: boolean): boolean {
    const { outwaited, rulings } = this.#context;
    if (!outwaited.has(this.#name) && !rulings.isIgnored(this.#name))
      return isLong && this.#tries > triesMax.ofLibraries;
    return isLong || (this.#attempt.mode === undefined && this.#tries > triesMax.onceKnown);
  }

  /** At this pace, the try that shows it to be endless comes within the usual limit, so a shorter one doesn't apply. */
  #isEndInReach(ms: number): boolean {
    return (ms / this.#tries) * (triesMax.ofLibraries + 1) <= defaults.budgetMs / 2;
  }

  /** Also hurries the next try. */
  async #hasStopped(progress: Progress, isLong: boolean): Promise<boolean> {
    const { activity, horizonMs } = this.#context.instance.system.settler;
    const [nowMs, runs] = [this.#nowMs, this.#runs];
    const changedMs = Math.max(this.#last.atMs, msOf(activity.changedAt - this.#beganAt));
    // Until the customer has got an error, a short silence doesn't show that the caller has given up.
    const patienceMs = Math.max(
      everyAttemptMs.usual,
      progress.hadNoAnswer && runs === undefined && !this.#isMadeDue ? 0 : horizonMs,
      runs === undefined ? backOffGrowthMax * this.#last.pauseMs : 0,
    );
    // Another change may be the reaper that frees the job. But a system may also keep changing for other reasons.
    const silentFromMs = Math.max(this.#awaitedMs, Math.min(changedMs, this.#awaitedMs + patienceMs));
    if (nowMs - silentFromMs < patienceMs) {
      // To end the lease of a job in mid-run would hand it to a second worker, which is another fault.
      const isRunOver =
        runs !== undefined && this.#last.hits - runs.hits >= runs.hitsOfLast && changedMs > this.#hurriedMs;
      const calmMs = nowMs - Math.max(changedMs, this.#hurriedMs) - this.#attempt.learned.pauseMs;
      if (runs !== undefined && calmMs >= (isRunOver ? putOffMs : everyAttemptMs.usual))
        await this.#hurry(progress, isLong);
      return false;
    }
    if (!this.#isMadeDue && (await this.#hurry(progress, true))) return false;
    if (!(await this.#held.inBrokers()).some(({ due, isOfAny }) => due === 'later' && !isOfAny)) return true;
    this.#awaitedMs = this.#nowMs;
    return false;
  }

  /** Resolves with whether it has set a time back. */
  async #hurry({ visit }: Progress, isLong: boolean): Promise<boolean> {
    const isDue = this.#context.ages && (await this.#makeDue(visit, isLong));
    this.#hurriedMs = this.#nowMs;
    if (isDue && !this.#isMadeDue) this.#awaitedMs = this.#hurriedMs;
    this.#isMadeDue ||= isDue;
    return isDue;
  }

  /** A queue keeps its own pace for one horizon, which shows whether its tries outlast a short outage. */
  async #makeDue(visit: Progress['visit'], isLong: boolean): Promise<boolean> {
    const [context, attempt] = [this.#context, this.#attempt];
    const { state } = context.instance.system;
    const changes = await context.changeLog.read(visit?.ids);
    const [messages, waiting] = [await this.#held.inBrokers(), waitingJobsIn(context, attempt, changes)];
    if (messages.length + waiting.length === 0)
      return (await this.#isUnfinished(visit)) && (await state.age(changes.filter(({ is }) => is === 'added'))) > 0;
    if (!isLong) return false;
    const later = messages.flatMap(({ table, key, due }) =>
      due === 'now' ? [] : { table, key, isJob: true as const },
    );
    const jobs = waiting.filter((job) => sweepOf(job) !== undefined);
    return (await state.age(later)) > 0 || (jobs.length > 0 && makeDue(context, jobs, changes));
  }

  /** To age the rows of work that is done, or is known to stay as it is, would only start reminders and clean-ups. */
  async #isUnfinished(visit: Progress['visit']): Promise<boolean> {
    if (visit === undefined) return true;
    const [context, attempt] = [this.#context, this.#attempt];
    const reading = { ...(await readChanges(context, attempt, visit)), check: undefined };
    const { finding } = context.oracle.assess(seenIn(context, attempt, { visit }, reading, undefined));
    return isOpen(finding) && !context.lasting.has(finding.id);
  }

  /** `wasPatient`: the tries have spanned a horizon, or would have. Otherwise any short outage drops the work. */
  async #deadLetters(wasPatient: boolean): Promise<GivenUp> {
    const { changeLog, instance, recorder } = this.#context;
    if (!wasPatient || (await this.#held.inBrokers()).length > 0) return {};
    const changes = await changeLog.read();
    const { polls } = instance.system.settler.activity.background;
    const { polled = [] } = aboutTables(changes, this.#attempt.learned, polls);
    const isOfOwnQueue = ({ is, table }: Change): boolean =>
      is === 'added' && polled.includes(table) && !namesPurchase(table);
    // A broker's row stands for a message that was never acknowledged, and that the broker no longer delivers.
    const isOfBroker = (job: Change): boolean => sweepOf(job) === undefined && job.cells.size === 0;
    const waiting = waitingJobsIn(this.#context, this.#attempt, changes);
    const dead = [...waiting.filter(isOfBroker), ...[...waiting, ...changes.filter(isOfOwnQueue)].filter(isDeadJob)];
    if (dead.length === 0 && this.#exhausted.size === 0) return {};
    const { from, name } = this.#seam;
    // A worker that sleeps through a long back-off keeps its message too.
    const isOnlyKept = this.#exhausted.size === 0 && dead.every(isOfBroker);
    const does = isOnlyKept ? 'stops and leaves its message unacknowledged' : 'gives up and leaves a dead letter';
    recorder.notice(counted`after ${this.#tries} tr[y|ies] of ${name}, ${from} ${does}`);
    return { deadLetters: tablesOf(dead) };
  }

  #isTry(record: TrafficRecord): boolean {
    const { roleOf, names, system } = this.#context.instance;
    const { from, to, name, view } = this.#seam;
    // An idle poll may have the same name, such as `SELECT orders`, and comes again whatever the caller does.
    if (record.shape !== view?.shape && system.settler.activity.background.mayInclude(record)) return false;
    const isOnLink = roleOf(record.from) === from && roleOf(record.to) === to;
    return isOnLink && names.steady(requestName(record), record.ids) === name;
  }

  /** A timer in memory shows only when it fires. That may be long after this attempt, so it keeps listening. */
  #askIfItComesAgain(): void {
    const { instance, recorder, secondTry } = this.#context;
    const { plane } = instance.system;
    const earlier = entriesOf(recorder.log, 'attempted').length;
    const isOwnAttempt = (): boolean => entriesOf(recorder.log, 'attempted').length === earlier;
    const stopListening = plane.onTraffic((record) => {
      const isOwn = this.#key === undefined || record.journeys?.includes(this.#key);
      if (!isOwn || !this.#isTry(record) || record.faults.length > 0 || secondTry.isUnderWay) return;
      stop();
      const pause = formatDuration(1000 * Math.ceil((this.#nowMs - this.#last.atMs) / 1000));
      this.#ask(`tried again after a pause of ${pause}, when the fault had ended`, '--horizon');
    });
    const removeRule = plane.addRule({
      id: `${this.#name} ${earlier}`,
      // This customer's next write may cause that request anew, and without a key so may any customer's.
      decide: ({ edge, mayWrite }) => {
        if (edge.from === clients && mayWrite && (this.#key === undefined || isOwnAttempt())) stop();
        return undefined;
      },
    });
    const stop = (): void => {
      stopListening();
      removeRule();
    };
  }

  #ask(what: string, flag: string): void {
    const { recorder, rulings, outwaited } = this.#context;
    const { from, name: request } = this.#seam;
    const text = `it is untested what ${from} does when it gives ${request} up, since it ${what}; raise ${flag} or shorten its delays, or ignore "${this.#name}" if it never gives up`;
    if (!rulings.isIgnored(this.#name) && !outwaited.has(this.#name)) recorder.ask([{ name: this.#name, text }]);
    outwaited.add(this.#name);
  }
}
