/**
 * One kill or pause for several faults. Each holds a request of its own at the same node. The node is struck once all
 * are there, or the first has waited long enough, and every fault gets the proofs of that.
 */
import type { FaultRecorder } from './fault-recorder.ts';
import type { OutageContext } from './outage.ts';
import { waitFor } from './wait.ts';

/** The caller of a held request must still be waiting, and few give up sooner. */
const gatherMs = 1000;

interface Member {
  readonly recorder: FaultRecorder;
  /** What it does while the node is struck. `together` resolves once all members have called it. */
  readonly during?: ((together: () => Promise<void>) => Promise<void>) | undefined;
}

type Strike = (outage: OutageContext, during: () => Promise<void>) => Promise<void>;

export class Joint {
  /** For the faults, which resolve it once the node stands still. */
  readonly stopped = Promise.withResolvers<void>();
  node: string | undefined;
  struckAt: number | undefined;
  readonly #size: number;
  readonly #members: Member[] = [];
  #held = 0;
  #isClosed = false;
  #struck: Promise<void> | undefined;

  constructor(size: number) {
    this.#size = size;
  }

  /** May a request of this node still be held for it? */
  admits(node: string): boolean {
    return !this.#isClosed && (this.node ?? node) === node;
  }

  /** Call it at the moment at which a request is held, and `strike` soon afterwards. */
  hold(node: string): void {
    this.node = node;
    this.#held += 1;
  }

  /** Only the first member's `strike` is carried out. Resolves for all once the node runs again. */
  strike(outage: OutageContext, strike: Strike, during?: Member['during']): Promise<void> {
    this.#members.push({ recorder: outage.recorder, during });
    this.#struck ??= this.#strikeOnce(outage, strike);
    return this.#struck;
  }

  async #strikeOnce(outage: OutageContext, strike: Strike): Promise<void> {
    const { context, signal } = outage;
    await waitFor(context, () => this.#held >= this.#size || undefined, gatherMs, signal);
    this.#isClosed = true;
    await waitFor(context, () => this.#members.length >= this.#held || undefined, gatherMs, signal);
    const members = [...this.#members];
    const recorder: FaultRecorder = {
      ...outage.recorder,
      hit: (...targets) => members.forEach((one) => void one.recorder.hit(...targets)),
      prove: (...proof) => members.map((one) => one.recorder.prove(...proof)).every(Boolean),
    };
    const [all, waiting] = [Promise.withResolvers<void>(), new Set<Member>()];
    const togetherWith = (member: Member) => (): Promise<void> => {
      if (waiting.add(member).size === members.length) all.resolve();
      return all.promise;
    };
    this.struckAt = context.now();
    await strike({ ...outage, recorder }, async () => {
      await Promise.all(members.map(async (one) => one.during?.(togetherWith(one))));
    });
  }
}
