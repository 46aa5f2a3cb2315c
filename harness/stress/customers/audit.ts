/** Reads the stores and stand-ins, and has the customers judged, until what is wrong has stayed so for a horizon. */

import { msOf } from '../../../core/util/nanoseconds.ts';
import { areSameState, type LearningContext, rowOf, usualAcceptFile } from '../../baseline/index.ts';
import type { Busy } from '../../load/index.ts';
import type { Run } from '../../run/index.ts';
import { patienceMsOf } from '../../run/index.ts';
import type { Snapshot } from '../../targets/index.ts';
import { type JudgedLoad, judgeLoad, judgeSoFar, type LoadRecording, type Memo, type SoFar } from '../verdict/index.ts';
import { Advance } from './advance.ts';
import { leasesOf, mayAge } from './background-work.ts';
import { RetryControls } from './bookkeeping.ts';
import type { Crowd } from './crowd.ts';
import type { Baselines } from './learn.ts';
import { Reapers } from './reapers.ts';
import { type Recorded, Recorder } from './recorder.ts';

export type Look = Recorded & JudgedLoad & SoFar;

/** No timer takes back a second row, or the end of a node. Anything else may still come right. */
const unfinishedIn = ({ findings }: Look): Look['findings'] =>
  findings.filter(({ kind }) => !['doubled', 'died', 'crashed', 'stuck'].includes(kind));

const mayComeRight = (look: Look): readonly string[] => [
  ...unfinishedIn(look).map(({ customer, summary }) => customer ?? summary),
  ...look.observed.strays.filter(({ is }) => is === 'added').map(rowOf),
];

/** A backlog keeps a system busy, and only looks tell whether it shrinks. */
const quietWaitMs = 1500;

export class Audit {
  readonly recorder: Recorder;
  /** What has kept the system from becoming quiet in the last wait. */
  busy: Busy | undefined;
  /** When the work ended that the last wait has seen. Housekeeping may have gone on. */
  changedAt = 0;
  /** The latest look at the system at rest. */
  lastRest: Look | undefined;
  readonly #run: Run;
  readonly #context: LearningContext;
  readonly #crowd: Crowd;
  readonly #journeys: Baselines['journeys'];
  /** What has outlasted a horizon. A later wait need not give it another. */
  readonly #lasting = new Set<string>();
  readonly #memo: Memo = new Map();
  readonly #aged = new Set<string>();
  readonly #controls: RetryControls;
  readonly #reapers: Reapers;

  constructor(run: Run, context: LearningContext, baselines: Baselines, crowd: Crowd) {
    this.#run = run;
    this.#context = context;
    this.#crowd = crowd;
    this.#journeys = baselines.journeys;
    this.recorder = new Recorder(run, context, baselines);
    this.#controls = new RetryControls(context, baselines.journeys, this.recorder.isOwned);
    this.#reapers = new Reapers(run, context, baselines.journeys);
    const leases = leasesOf(run);
    if (leases !== undefined) leases.onTakeover = this.#controls.addTakeover;
  }

  judge(recording: LoadRecording): JudgedLoad {
    return judgeLoad(recording, this.#context.rulings, this.#run.config.acceptFile ?? usualAcceptFile);
  }

  /** Without a snapshot, it takes one. Throws a `Halt` if a store can no longer be read. */
  async look(snapshot?: Snapshot): Promise<Look> {
    const { changeLog } = this.#context;
    // A customer who ends during the read may be missing from it.
    const { customers } = this.#crowd;
    if (snapshot === undefined) await changeLog.take();
    const recorded = await this.recorder.record(snapshot ?? changeLog.latest, customers);
    return { ...recorded, ...judgeSoFar(recorded.recording, this.#context.rulings, '', this.#memo) };
  }

  /** Their work is not awaited any more. */
  giveUp(customers: readonly string[]): void {
    for (const key of customers) this.#lasting.add(key);
  }

  /** Waits for the work of all customers, and ends a period. No customer may arrive meanwhile. */
  async rest(): Promise<Look> {
    const { faults, periods, rests } = this.recorder;
    const unaged = await this.#settle();
    const aged = faults.records.length === 0 ? unaged : await this.#afterAgeing(unaged);
    const hasLearned = await this.#controls.learn(aged, faults, (snapshot) => this.look(snapshot));
    const look = hasLearned ? await this.look(this.#context.changeLog.latest) : aged;
    for (const one of mayComeRight(look)) this.#lasting.add(one);
    periods.splice(0, periods.length, ...look.recording.periods);
    rests.push(this.#run.clock.now());
    this.lastRest = look;
    return look;
  }

  /** A recovery job may wait for rows to be minutes old. */
  async #afterAgeing(unaged: Look): Promise<Look> {
    const { instance } = this.#context;
    const { settler, state } = instance.system;
    const { owned, strays } = unaged.observed;
    const keys = [...new Set(unfinishedIn(unaged).map(({ customer = '' }) => customer))].filter(
      (key) => !this.#lasting.has(key),
    );
    const rows = [...new Set([...strays, ...keys.flatMap((key) => owned.get(key) ?? [])])].filter(
      (row) => row.is === 'added' && !this.#aged.has(rowOf(row)),
    );
    if (keys.length === 0) return unaged;
    if (!mayAge(this.#run, instance) || (await state.age(rows)) === 0) return this.#afterReapers(unaged);
    for (const row of rows) this.#aged.add(rowOf(row));
    settler.activity.markChanged();
    const { observed } = await this.#afterReapers(await this.#settle());
    for (const { key } of unaged.customers)
      if (!areSameState(unaged.observed.effectsOf(key), observed.effectsOf(key))) this.recorder.aged.add(key);
    return this.look(this.#context.changeLog.latest);
  }

  async #afterReapers(look: Look): Promise<Look> {
    return (await this.#reapers.wait(look, () => this.look())) ? this.#settle() : look;
  }

  /** Work that advances is awaited. Idle polls and clean-ups neither prolong the wait, nor excuse anything. */
  async #settle(): Promise<Look> {
    const { settler, signal, clock } = this.#context.instance.system;
    const { requests } = this.#crowd;
    const advance = new Advance(this.#journeys);
    const wait = settler.beginWait(requests);
    wait.markProgress();
    for (let isFirst = true; ; isFirst = false) {
      const busy = await settler.activity.untilQuiet(quietWaitMs, signal);
      signal.throwIfAborted();
      const lookedAt = clock.now();
      const { seen, isTorn, isHorizonOver, isOverdue, calmMs } = await wait.look(() => this.look());
      const hasAdvanced = advance.isSeenIn(seen);
      if (isFirst || hasAdvanced) this.changedAt = isFirst ? settler.activity.changedAt : lookedAt;
      if (hasAdvanced) wait.markProgress();
      const isOpen = mayComeRight(seen).some((one) => !this.#lasting.has(one));
      const isDone = !isTorn && busy === undefined && (!isOpen || (isHorizonOver && !hasAdvanced));
      if (isDone || (!hasAdvanced && (isOverdue || calmMs > patienceMsOf(settler.horizonMs))))
        return this.#withWorkLeft(seen, isDone ? undefined : (busy ?? settler.activity.ongoing));
      await wait.pause();
      // A look reads and judges all customers, and the system needs the CPU too.
      if (!isFirst) await clock.sleep(Math.min(quietWaitMs, 2 * msOf(clock.now() - lookedAt)), signal);
    }
  }

  /** Only requests for a customer show that its work goes on. Other unrest counts if it is more than housekeeping. */
  async #withWorkLeft(look: Look, busy: Busy | undefined): Promise<Look> {
    const { clock, settler } = this.#context.instance.system;
    const { lastSeenAt } = this.#crowd.requests;
    const { recorder } = this;
    const wasSeen = (key: string, withinMs: number): boolean =>
      msOf(clock.now() - (lastSeenAt.get(key) ?? 0)) < withinMs;
    const before = JSON.stringify([recorder.crowd, ...recorder.atWork]);
    // Its retries back off, so one that was at work stays so for longer.
    const isAtWork = (key: string): boolean =>
      lastSeenAt.has(key) &&
      (recorder.atWork.has(key)
        ? wasSeen(key, patienceMsOf(settler.horizonMs))
        : busy !== undefined && wasSeen(key, settler.horizonMs));
    recorder.atWork = new Set(unfinishedIn(look).flatMap(({ customer = '' }) => (isAtWork(customer) ? customer : [])));
    const isExplained = [...this.#lasting, ...recorder.atWork].some((key) => wasSeen(key, settler.horizonMs));
    this.busy = busy?.kind === 'maybe-background' || isExplained ? undefined : busy;
    recorder.crowd = { isAtWork: this.busy !== undefined };
    return before === JSON.stringify([recorder.crowd, ...recorder.atWork])
      ? look
      : this.look(this.#context.changeLog.latest);
  }
}
