/** Finds what a retry, a takeover or a restart changes by itself. From then on that is listed, and not compared. */
import type { FaultRecord } from '../../../core/evidence/index.ts';
import { msOf } from '../../../core/util/nanoseconds.ts';
import {
  type AfterTakeover,
  type Disturbance,
  type Effect,
  formsOn,
  type Instance,
  isTableOf,
  type Learned,
  type LearningContext,
  leavingOut,
  objectsOf,
  retryMarksIn,
  rowOf,
  type SeenSeam,
  seamName,
} from '../../baseline/index.ts';
import type { Snapshot } from '../../targets/index.ts';
import { openingPointsOf } from './background-work.ts';
import type { FaultLog } from './fault-log.ts';
import type { Recorded } from './recorder.ts';

/**
 * The control for a queue's bookkeeping needs no fault of its own. The plan kills each worker right after its claim.
 * And until it is resumed, a worker that is paused there is as good as killed.
 */
export class RetryControls {
  readonly #context: LearningContext;
  readonly #journeys: readonly Learned[];
  readonly #points: ReturnType<typeof openingPointsOf>;
  readonly #isOwned: (effect: Effect) => boolean;
  readonly #takeovers: AfterTakeover[] = [];

  constructor(context: LearningContext, journeys: readonly Learned[], isOwned: (effect: Effect) => boolean) {
    this.#isOwned = isOwned;
    this.#context = context;
    this.#journeys = journeys;
    this.#points = openingPointsOf(context.instance, journeys);
  }

  readonly addTakeover = (seen: AfterTakeover): void => {
    const { place } = seen.holding.point;
    const isNew = !this.#takeovers.some(({ holding }) => holding.point.place === place);
    if (isNew && this.#points.some((point) => point.place === place)) this.#takeovers.push(seen);
  };

  /** `final`: the system at rest. Resolves with whether anything more is left out now. */
  async learn(final: Recorded, faults: FaultLog, lookAt: (snapshot: Snapshot) => Promise<Recorded>): Promise<boolean> {
    const marks: string[] = [];
    const { customers } = final.recording;
    for (const { holding, snapshot, rows } of this.#takeovers.splice(0)) {
      const { observed } = await lookAt(snapshot);
      const opening = this.#points.find(({ place }) => place === holding.point.place)?.opening ?? [];
      for (const { key, journey } of customers) {
        const leased = (observed.owned.get(key) ?? []).filter((row) => rows.has(rowOf(row))).map(({ table }) => table);
        if (holding.customers.includes(key) || (holding.customers.length === 0 && leased.length > 0))
          marks.push(
            ...this.#marksIn(journey, observed.effectsOf(key), final.observed.effectsOf(key), opening, leased),
          );
      }
    }
    for (const { key, journey, blame } of customers) {
      const step = blame?.is === 'hit' ? faults.steps.get(blame.fault) : undefined;
      const seam = step?.at?.planned?.seam;
      if (seam === undefined || step?.killed !== seam.from) continue;
      const { opening } = this.#points.find((one) => one.opening.some((own) => seamName(own) === seamName(seam))) ?? {};
      const effects = final.observed.effectsOf(key);
      if (opening !== undefined) marks.push(...this.#marksIn(journey, effects, effects, opening, []));
    }

    const { masks, rulings, changeLog } = this.#context;
    const names = marks.filter((name) => !rulings.isNamed(name));
    masks.leaveOut(names);
    for (const name of names) changeLog.noise.reasons.set(name, "the queue's bookkeeping, which each retry changes");
    return names.length > 0;
  }

  #marksIn(
    journey: string,
    retried: readonly Effect[],
    final: readonly Effect[],
    opening: readonly SeenSeam[],
    leased: readonly string[],
  ): readonly string[] {
    const { states, path } = this.#journeys.find(({ name }) => name === journey) as Learned;
    const written = opening.flatMap(objectsOf);
    // What only has a sum is in no customer's effects.
    const usual = leavingOut(states.at(-1) ?? [], this.#context.masks.isIgnored).filter(this.#isOwned);
    const isOfClaim = (table: string): boolean =>
      leased.includes(table) || written.some((one) => isTableOf(one, table));
    return retryMarksIn({ usual, path: formsOn(path), retried, final, isOfClaim });
  }
}

/** For each role of a service: a restart if one of its nodes has ended, and a pause as long as its longest fault. */
export function disturbancesIn(faults: readonly FaultRecord[], { system, roleOf }: Instance): readonly Disturbance[] {
  const services = system.nodes.flatMap(({ name, role }) => (system.state.stores.includes(role) ? [] : name));
  const kills = system.ends.flatMap(({ node, how }): Disturbance | [] =>
    how === 'killed' || !system.isAttached ? { does: 'kill', node } : [],
  );
  const pauses = faults
    .flatMap(({ targets, startedAt, healedAt = startedAt }) =>
      targets.map((node) => ({ does: 'pause' as const, node, forMs: msOf(healedAt - startedAt) })),
    )
    .sort((a, b) => a.forMs - b.forMs);
  const all = [...kills, ...pauses].filter(({ node }) => services.includes(node));
  return [...new Map(all.map((one) => [`${one.does} ${roleOf(one.node)}`, one])).values()];
}
