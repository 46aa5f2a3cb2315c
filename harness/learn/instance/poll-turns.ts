/**
 * Keeps workers from racing by chance. Two that poll in step would take one job in some runs, and the harness would
 * learn that as normal, or blame it on a failure. So a poll waits for the one before it, and for the write by which
 * that takes its job. The trial `race-workers` then lets them meet on purpose.
 */
import { isDurable } from '../../plan/index.ts';
import type { RunningSystem } from './running-system.ts';

/** A turn ends once its worker has been silent for so long, because it may have been killed, and at the latest. */
const turnMs = { silent: 300, most: 1200 };

export class PollTurns {
  readonly stop: () => void;
  /** The turns that are not over, by the arrival of their polls. */
  readonly #open = new Map<number, PromiseWithResolvers<void>>();
  #isSuspended = false;
  #gathering:
    | { readonly signature: string; readonly withinMs: number; company?: PromiseWithResolvers<void> }
    | undefined;

  constructor({ plane, settler, clock }: RunningSystem) {
    const { background } = settler.activity;
    /** By signature, and by the node that has found work. */
    const last = new Map<string, PromiseWithResolvers<void>>();
    const claiming = new Map<string, { readonly turn: PromiseWithResolvers<void>; readonly store: string }>();
    const activeAt = new Map<string, number>();
    const limit = async (worker: string): Promise<void> => {
      for (let leftMs = turnMs.most; leftMs > 0; leftMs -= turnMs.silent) {
        const before = activeAt.get(worker);
        await clock.sleep(turnMs.silent);
        if (activeAt.get(worker) === before || !claiming.has(worker)) return;
      }
    };
    const removeRule = plane.addRule({
      id: 'poll-turns',
      decide: (request) => {
        if (this.#isSuspended || !background.isPoll(request)) return undefined;
        const signature = background.signatureOf(request);
        const gathering = this.#gathering?.signature === signature ? this.#gathering : undefined;
        if (request.mayWrite === true && gathering === undefined) return undefined;
        let before = last.get(signature);
        gathering?.company?.resolve();
        if (gathering !== undefined && before === undefined) {
          before = gathering.company = Promise.withResolvers<void>();
          void clock.sleep(gathering.withinMs).then(before.resolve, before.resolve);
        }
        const turn = Promise.withResolvers<void>();
        last.set(signature, turn);
        this.#open.set(request.receivedAt, turn);
        void (before?.promise ?? Promise.resolve())
          .then(() => (gathering ? clock.sleep(turnMs.most) : limit(request.edge.from)))
          .then(turn.resolve, turn.resolve);
        void turn.promise.then(() => {
          this.#open.delete(request.receivedAt);
          if (claiming.get(request.edge.from)?.turn === turn) claiming.delete(request.edge.from);
          if (last.get(signature) === turn) last.delete(signature);
        });
        return before && { label: 'in-turn', does: 'hold', until: before.promise };
      },
    });
    const stopListening = plane.onTraffic((record) => {
      const turn = this.#open.get(record.receivedAt);
      const claim = claiming.get(record.from);
      activeAt.set(record.from, record.endedAt);
      // It may send its mail first, and note that afterwards.
      if (turn === undefined) return void (isDurable(record) && claim?.store === record.to && claim.turn.resolve());
      if (background.periodOfFruitful(record) === undefined) turn.resolve();
      else claiming.set(record.from, { turn, store: record.to });
    });
    this.stop = () => {
      removeRule();
      stopListening();
    };
  }

  /**
   * Each such poll waits until another stands behind it. The worker has no job yet, so this wait can't outlast a lease,
   * or the time-out of a write.
   */
  gather(signature: string, withinMs: number): void {
    this.#gathering = { signature, withinMs };
  }

  /** Also lets the polls go that wait. */
  suspend(): void {
    this.#isSuspended = true;
    this.#gathering?.company?.resolve();
    for (const turn of this.#open.values()) turn.resolve();
  }

  /** Ends `gather` and `suspend`. */
  resume(): void {
    this.#gathering?.company?.resolve();
    this.#gathering = undefined;
    this.#isSuspended = false;
  }
}
