/**
 * Two actors that the harness starts itself. The one that runs owns the requests that arrive, and the responses of the
 * other wait.
 *
 * A point is a response, because a request that waits on a shared connection, as to Redis, would keep the other actor's
 * from the server. But a response that waits there keeps the other's from the service. So after Redis, the point is the
 * next request instead, if that goes elsewhere.
 */

import type { Answers } from '../../../../../checkers/effects/index.ts';
import type { Choice, FaultAction, RequestView, SeenResponse } from '../../../../../core/contracts/links.ts';
import { msOf } from '../../../../../core/util/nanoseconds.ts';
import type { Instance } from '../../../../learn/index.ts';
import {
  isSentTwice,
  keyOf,
  otherSide,
  type Point,
  type Schedule,
  type Side,
  type Trace,
} from '../../../../plan/index.ts';
import { raceMs } from '../../../../runs/index.ts';
import { requestName } from '../../../../workloads/index.ts';
import { type Act, type Part, Scheduler, untilCalm } from './scheduler.ts';
import type { Story } from './story.ts';

export interface Played {
  readonly told: Answers;
  /** When the actor that went first began and ended. */
  readonly first: readonly [from: number, to: number];
  readonly story: Story;
  /** Why the schedule was not the planned one. */
  readonly missed?: string;
  /** The second actor did nothing while the first was held. */
  readonly isApart: boolean;
  /** See `Injected`. */
  readonly silentMs?: number;
  /** The first timed out in a patient hold, when the second had been kept out for so long. */
  readonly timedOutAfterMs?: number;
}

type Course = Pick<Played, 'missed' | 'isApart' | 'timedOutAfterMs'>;

const count = (counts: Map<string, number>, key: string): number =>
  counts.set(key, (counts.get(key) ?? 0) + 1).get(key) as number;

/** Is this point at Redis, and does a request follow its response that can be held elsewhere? */
function goesElsewhere({ requests }: Trace, point: Point | undefined): boolean {
  const at = requests.findIndex(({ key, occurrence }) => key === point?.key && occurrence === point.occurrence);
  const [here, next] = [requests[at]?.record, requests[at + 1]];
  if (here?.protocol !== 'redis' || next === undefined || next.seam.view?.isOneWay === true) return false;
  return next.record.protocol !== 'redis' && next.record.receivedAt >= (here.respondedAt ?? here.endedAt);
}

export class SentActors {
  readonly #instance: Instance;
  readonly #schedule: Schedule;
  readonly #scheduler: Scheduler;
  /** The roles that work for the actors. The requests of others, such as a worker, pass freely. */
  readonly #roles: ReadonlySet<string>;
  readonly #transactions = new Map<string, Side>();
  /** By side: how often it has sent each request, and those that are no set-up of a connection. */
  readonly #sent = [new Map<string, number>(), new Map<string, number>()] as const;
  readonly #work: readonly [RequestView[], RequestView[]] = [[], []];
  /** Those whose next request is held. */
  readonly #pastPoint = new Set<Side>();

  constructor(instance: Instance, schedule: Schedule, acts: readonly [Act, Act]) {
    const { race, points } = schedule;
    const partOf = (side: Side): Part => ({
      pace: race.traces[side],
      act: async () => {
        const told = await acts[side]();
        if (race.isOfJobs && points.length > 0) await this.#outlastJob(side);
        return told;
      },
    });
    this.#instance = instance;
    this.#schedule = schedule;
    this.#scheduler = new Scheduler(instance, race.actors, [partOf(0), partOf(1)]);
    this.#roles = new Set(race.traces.flatMap(({ requests }) => requests.map(({ seam }) => seam.from)));
  }

  /** `patienceMs`: the actor that is to overtake may be silent for at least so long. */
  async play(patienceMs: number): Promise<Played> {
    const { clock, plane } = this.#instance.system;
    const { order, points } = this.#schedule;
    const { actors, story } = this.#scheduler;
    const [first = 0] = order;
    const beganAt = clock.now();
    const course = await this.#scheduler.play(
      () => (points.length > 0 ? this.#interleave(first, patienceMs) : this.#inSeries()),
      [
        plane.addRule({ id: 'race', does: 'lose-response', decide: (request) => this.#decide(request) }),
        this.#watchConnections(),
      ],
    );
    const { silence, endedAt } = actors[otherSide(first)];
    return {
      ...course,
      ...(silence && { silentMs: msOf((silence.to ?? endedAt) - silence.from) }),
      told: [actors[0].told ?? null, actors[1].told ?? null],
      first: [beganAt, actors[first].endedAt],
      story,
    };
  }

  /** A fault that chooses no connection still hears of each. */
  #watchConnections(): () => void {
    const { system, roleOf } = this.#instance;
    return system.plane.breakConnections({
      direction: 'request',
      afterBytes: 0,
      oneWay: false,
      chooses: ({ edge, isNew }) => {
        const { actors, running } = this.#scheduler;
        if (isNew && this.#roles.has(roleOf(edge.from))) actors[running].connectedAt ??= system.clock.now();
        return false;
      },
      broke: () => undefined,
    });
  }

  async #inSeries(): Promise<Course> {
    for (const [at, side] of this.#schedule.order.entries()) {
      // What the first has left to a worker belongs to it.
      if (at > 0) await untilCalm(this.#instance);
      await this.#scheduler.turn(side);
    }
    return { isApart: false };
  }

  async #interleave(first: Side, patienceMs: number): Promise<Course> {
    const second = otherSide(first);
    const scheduler = this.#scheduler;
    const [leader, follower] = [scheduler.actors[first], scheduler.actors[second]];
    const { race, points } = this.#schedule;
    let course: Course = { isApart: false };
    let timedOutAfterMs: number | undefined;
    // A short hold is the usual one, so what a time-out leaves then is judged.
    let isLong = patienceMs > 0 || race.isOfJobs === true;
    await scheduler.preempt(first, {
      patienceMs: () => (race.isOfJobs ? raceMs.job : patienceMs),
      onTimeOut: () => {
        if (isLong) timedOutAfterMs ??= this.#hasMet(second) ? 0 : msOf(this.#now() - follower.activeAt);
        return isLong;
      },
      hasFedPollers: (block) => {
        const hasMissed = leader.stop !== 'at its point';
        const isGuessed = block !== undefined && !block.isAttested;
        if (isGuessed && timedOutAfterMs === undefined && !race.isOfJobs)
          follower.silence = { from: follower.activeAt };
        const lacking = hasMissed ? points[0] : follower.stop !== 'at its point' ? points[1] : undefined;
        // Its step has come in any case, but one worker may do one job at a time.
        const isApart = race.isOfJobs
          ? isGuessed && !this.#sent[second].has(points[0]?.key ?? '')
          : !this.#hasMet(second);
        course = { isApart: isApart && !hasMissed, ...(lacking && { missed: `${lacking.key} did not come` }) };
        isLong = true;
        // Two copies of a request leave a poller nothing that one doesn't.
        return follower.told !== undefined && !isSentTwice(race);
      },
    });
    isLong = false;
    if (timedOutAfterMs !== undefined) return { isApart: true, timedOutAfterMs };
    await scheduler.takeTurns(first);
    return course;
  }

  /** One that has only come to the door, or whose responses queue behind the held one, has not overlapped with it. */
  #hasMet(side: Side): boolean {
    const { told, stop, open } = this.#scheduler.actors[side];
    const { heldAt } = this.#scheduler.actors[otherSide(side)];
    const isBeside = (request: RequestView): boolean =>
      request.edge.to === heldAt?.edge.to &&
      (heldAt.connection === undefined ||
        request.connection !== heldAt.connection ||
        this.#keyOf(request) === this.#keyOf(heldAt));
    return told !== undefined || stop !== undefined || open.size > 0 || this.#work[side].some(isBeside);
  }

  async #outlastJob(side: Side): Promise<void> {
    const { settler, signal } = this.#instance.system;
    const actor = this.#scheduler.actors[side];
    const { key = '', occurrence = 0 } = this.#schedule.race.traces[side].requests.at(-1) ?? {};
    const mayCome = (): boolean =>
      (this.#sent[side].get(key) ?? 0) < occurrence && msOf(this.#now() - actor.activeAt) < 2 * raceMs.job;
    const isAtWork = (): boolean =>
      !this.#scheduler.isOver && (actor.thaw !== undefined || actor.open.size > 0 || mayCome());
    await settler.waitWhile(isAtWork, 10 * raceMs.job, signal);
  }

  #now(): number {
    return this.#instance.system.clock.now();
  }

  #keyOf(request: RequestView): string {
    const { roleOf, names } = this.#instance;
    return keyOf(roleOf(request.edge.from), roleOf(request.edge.to), names.steady(requestName(request)));
  }

  #ownerOf(request: RequestView): Side | undefined {
    const { roleOf, system } = this.#instance;
    const { transaction, edge } = request;
    const known = this.#transactions.get(transaction ?? '');
    if (known !== undefined) return known;
    if (!this.#roles.has(roleOf(edge.from)) || system.settler.activity.background.mayInclude(request)) return undefined;
    if (transaction !== undefined) this.#transactions.set(transaction, this.#scheduler.running);
    return this.#scheduler.running;
  }

  #decide(request: RequestView): FaultAction | undefined {
    const side = this.#ownerOf(request);
    if (side === undefined) return undefined;
    const scheduler = this.#scheduler;
    const { actors, story } = scheduler;
    const { race, order, points } = this.#schedule;
    const actor = actors[side];
    const key = this.#keyOf(request);
    const point = actor.turns === 1 ? points[order.indexOf(side)] : undefined;
    const isPoint = count(this.#sent[side], key) === point?.occurrence && key === point.key;
    const usual = race.traces[side].requests.findLast((one) => one.key === key)?.occurrence ?? 0;
    // It asks for a lock again and again, so it is never silent.
    const spins =
      count(actor.inTurn, key) > usual + 1 && request.purpose === 'work' && actors[otherSide(side)].thaw !== undefined;
    actor.markActive(this.#now());
    if (request.purpose === 'work') this.#work[side].push(request);
    if (request.isOneWay === true) return void story.did(side, request);
    if (point && request.protocol !== 'redis' && scheduler.mayStop(side) && this.#pastPoint.delete(side)) {
      const hold = scheduler.stop(side, request);
      // It can't be asked about its response too, so that counts as done.
      void hold.until.then(() => (request.protocol === 'http1' ? story.did(side, request) : actor.open.add(request)));
      if (request.protocol === 'http1') return hold;
    } else actor.open.add(request);
    const choose = (seen: SeenResponse | undefined): Promise<Choice> | undefined => {
      actor.open.delete(request);
      actor.markActive(this.#now());
      // A lock is released before the response to its COMMIT comes, so a frozen actor's row waits with its response.
      if (actor.thaw === undefined) story.did(side, request, seen);
      else void actor.thaw.promise.then(() => story.did(side, request, seen));
      if (isPoint && goesElsewhere(race.traces[side], point)) this.#pastPoint.add(side);
      else if ((isPoint || spins) && scheduler.mayStop(side)) scheduler.stop(side, isPoint ? request : undefined);
      return actor.thaw?.promise.then(() => 'pass');
    };
    return { label: 'held', does: 'lose-response', heldUntil: actor.thaw?.promise, choose };
  }
}
