/**
 * The one schedule of all races: hold one actor at one point, let another run until it ends or is blocked and each
 * poller has polled, then release. This is CHESS's bound on preemptions, with a bound of one. A hold is a delay that
 * any network may cause, so a wrong guess can hide a race, but can't invent one.
 *
 * Only this file holds and releases. `sent.ts` and `awaited.ts` say how actors start, and which traffic is whose.
 */

import { hasFailed } from '../../../../../checkers/effects/index.ts';
import type { FaultAction, RequestView } from '../../../../../core/contracts/links.ts';
import type { ToldStep } from '../../../../../core/evidence/steps.ts';
import { msOf } from '../../../../../core/util/nanoseconds.ts';
import type { Instance } from '../../../../learn/index.ts';
import { otherSide, type Race, type Side, type Trace } from '../../../../plan/index.ts';
import { raceMs } from '../../../../runs/index.ts';
import { Story } from './story.ts';

/** Sets an actor off, and resolves when it has ended. One that throws has been told nothing. */
export type Act = () => Promise<readonly ToldStep[]>;

export interface Part {
  readonly act: Act;
  /** When it is alone. */
  readonly pace: Pick<Trace, 'gapMs' | 'durationMs'>;
  /** Nothing tells when it has ended, so its silence does. */
  readonly endsInSilence?: true;
}

/** How the second actor runs while the first is held. */
export interface Overtaking {
  /** Default: by its pace. */
  readonly limitMs?: number;
  /** It may be silent for at least so long. */
  patienceMs(): number;
  /** Follows its turn. Returns whether it has done work that a poller could find. */
  hasFedPollers(block: Block | undefined): boolean;
  /** The caller of the held request has timed out. Returns whether a longer hold would show nothing. */
  onTimeOut(): boolean;
}

/** Only a wait for a lock is attested, by a store. */
export interface Block {
  /** Completes "it …". */
  readonly text: string;
  readonly isAttested?: true;
}

export class Actor {
  told: readonly ToldStep[] | undefined;
  ending: Promise<unknown> | undefined;
  endedAt = 0;
  /** How many it has begun, and how often it has sent each request in the last. */
  turns = 0;
  readonly inTurn = new Map<string, number>();
  /** While it is frozen. */
  thaw: PromiseWithResolvers<void> | undefined;
  /** Why it was frozen in this turn, unless it was blocked. */
  stop: 'at its point' | 'spinning' | undefined;
  heldAt: RequestView | undefined;
  readonly open = new Set<RequestView>();
  activeAt = 0;
  /** When it opened a connection, if it has done nothing since. */
  connectedAt: number | undefined;
  /** The silence for which it was taken for blocked, when it should have overtaken the other. */
  silence: { readonly from: number; to?: number } | undefined;

  markActive(at: number): void {
    this.activeAt = at;
    this.connectedAt = undefined;
    if (this.silence !== undefined) this.silence.to ??= at;
  }
}

/** Two that wait for each other, or spin, are let go after so many turns. */
const turnsMax = 8;

export class Scheduler {
  readonly actors = [new Actor(), new Actor()] as const;
  readonly story: Story;
  running: Side = 0;
  /** All actors are released, and none will be held. */
  isOver = false;
  readonly #instance: Instance;
  readonly #parts: readonly [Part, Part];
  readonly #listeners: (() => void)[] = [];
  #mayAskStore = false;
  #change = Promise.withResolvers<void>();

  constructor(instance: Instance, names: Race['actors'], parts: readonly [Part, Part]) {
    this.#instance = instance;
    this.#parts = parts;
    this.story = new Story(names, instance);
  }

  /** After these turns, both run freely to their ends. Then `stops` are called. */
  async play<Result>(turns: () => Promise<Result>, stops: readonly (() => void)[]): Promise<Result> {
    try {
      return await turns();
    } finally {
      this.isOver = true;
      for (const side of [0, 1] as const) this.#release(side);
      await Promise.all(this.actors.flatMap(({ ending }) => ending ?? []));
      for (const stop of [...stops, ...this.#listeners]) stop();
    }
  }

  /** Runs this actor to its point, and lets the other overtake it. It stays held until its next turn. */
  async preempt(first: Side, overtaking: Overtaking): Promise<void> {
    const { plane, settler, state, clock, signal } = this.#instance.system;
    const leader = this.actors[first];
    const second = otherSide(first);
    let hasGivenUp = false;
    const noteTimeOut = (): void => {
      hasGivenUp ||= overtaking.onTimeOut();
    };
    this.#listeners.push(
      plane.onTraffic(({ receivedAt, outcome }) => {
        if (receivedAt === leader.heldAt?.receivedAt && outcome !== 'completed') noteTimeOut();
      }),
    );
    // A standby worker may wait for a lock for ever.
    this.#mayAskStore = !this.#parts[second].endsInSilence && (await state.hasWaiter?.()) === false;
    await this.turn(first);
    const { heldAt } = leader;
    void leader.ending?.then(() => heldAt && !this.isOver && hasFailed(leader.told ?? null) && noteTimeOut());
    if (!overtaking.hasFedPollers(await this.turn(second, overtaking)) || heldAt === undefined) return;
    const { pollers } = settler.activity.background;
    const endedAt = clock.now();
    const isDue = (): boolean => !hasGivenUp && pollers.awaitsOne('fed', endedAt, clock.now());
    await settler.waitWhile(isDue, raceMs.pollers(heldAt.transaction !== undefined), signal);
  }

  /** Until both have ended, or neither gets on. */
  async takeTurns(first: Side): Promise<void> {
    let turns = 0;
    let idle = 0;
    for (let side = first; idle < 2 && turns < turnsMax; side = otherSide(side), turns += 1) {
      const actor = this.actors[side];
      if (actor.told === undefined) await this.turn(side);
      idle = actor.inTurn.size === 0 || actor.told !== undefined ? idle + 1 : 0;
      if (actor.told !== undefined && this.actors[otherSide(side)].told === undefined) idle = 0;
    }
  }

  /** Lets this actor run until it ends, is stopped, or waits for the other. */
  async turn(side: Side, overtaking?: Overtaking): Promise<Block | undefined> {
    const { clock, signal } = this.#instance.system;
    const actor = this.actors[side];
    const beganAt = clock.now();
    const isRunning = (): boolean => actor.told === undefined && actor.stop === undefined;
    Object.assign(actor, { stop: undefined, activeAt: beganAt, turns: actor.turns + 1 });
    actor.inTurn.clear();
    this.running = side;
    this.#release(side);
    actor.ending ??= this.#start(side);
    while (isRunning()) {
      const block = this.actors[otherSide(side)].thaw && (await this.#blockOf(side, beganAt, overtaking));
      if (block !== undefined && isRunning()) {
        actor.thaw ??= Promise.withResolvers<void>();
        if (!this.#parts[side].endsInSilence) this.story.waits(side, block.text);
        return block;
      }
      await Promise.race([this.#change.promise, clock.sleep(raceMs.look)]);
      signal.throwIfAborted();
    }
    return undefined;
  }

  mayStop(side: Side): boolean {
    const { thaw, told } = this.actors[side];
    return !this.isOver && side === this.running && thaw === undefined && told === undefined;
  }

  /** Freezes it at this request, which is its point. Without one, it spins. Returns the action that holds a request. */
  stop(side: Side, at?: RequestView): Extract<FaultAction, { does: 'hold' }> {
    const actor = this.actors[side];
    actor.stop = at ? 'at its point' : 'spinning';
    actor.heldAt = at ?? actor.heldAt;
    actor.thaw ??= Promise.withResolvers<void>();
    this.story.waits(side, at ? undefined : 'keeps asking, and is held');
    this.#wake();
    return { label: 'held', does: 'hold', until: actor.thaw.promise };
  }

  #release(side: Side): void {
    this.story.goesOn(side);
    this.actors[side].thaw?.resolve();
    this.actors[side].thaw = undefined;
  }

  async #start(side: Side): Promise<void> {
    const actor = this.actors[side];
    actor.told = await this.#parts[side].act().catch(() => []);
    actor.endedAt = this.#instance.system.clock.now();
    this.#release(side);
    this.story.ends(side, actor.told);
    this.#wake();
  }

  #wake(): void {
    this.#change.resolve();
    this.#change = Promise.withResolvers<void>();
  }

  /** `undefined`: it may still be at work. */
  async #blockOf(side: Side, turnBeganAt: number, overtaking: Overtaking | undefined): Promise<Block | undefined> {
    const { clock, state } = this.#instance.system;
    const since = (at: number): number => msOf(clock.now() - at);
    const actor = this.actors[side];
    const { gapMs, durationMs } = this.#parts[side].pace;
    const patienceMs = overtaking?.patienceMs() ?? 0;
    const { limitMs = raceMs.turn(durationMs) + patienceMs } = overtaking ?? {};
    if (since(turnBeganAt) > limitMs) return { text: 'takes too long' };
    const [open] = actor.open;
    const { activeAt } = actor;
    const isAtSql = open?.protocol === 'postgres' || open?.protocol === 'mysql';
    // The store doesn't say who waits, so its word counts only while the other actor has no request there.
    if (
      this.#mayAskStore &&
      isAtSql &&
      this.actors[otherSide(side)].open.size === 0 &&
      since(activeAt) >= raceMs.look
    ) {
      const hasWaiter = await state.hasWaiter?.();
      if (hasWaiter === true && actor.activeAt === activeAt)
        return { text: `waits for a lock at ${this.story.nameOf(open)}`, isAttested: true };
      if (hasWaiter === false && open.protocol === 'postgres') return undefined;
    }
    if (actor.connectedAt !== undefined && since(actor.connectedAt) < raceMs.handshake) return undefined;
    if (since(actor.activeAt) <= Math.max(patienceMs, raceMs.silence(gapMs))) return undefined;
    return { text: open === undefined ? 'waits inside the service' : `waits at ${this.story.nameOf(open)}` };
  }
}

/** A target may call its work pending until the race has finished it, so this doesn't insist on quiet. */
export async function untilCalm({ system: { settler, signal } }: Instance): Promise<void> {
  await settler.activity.untilQuiet(Math.min(settler.horizonMs, raceMs.calm), signal);
}
