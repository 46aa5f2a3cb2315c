/**
 * A customer whose card is declined once. The journey itself knows nothing of that: the harness first sends a copy of
 * the request that pays, which the stand-in declines, and then lets the request pass.
 */
import type { Deliver } from '../../../core/contracts/links.ts';
import { msOf } from '../../../core/util/nanoseconds.ts';
import { type SeamWatch, seamName } from '../../plan/index.ts';
import { declineMs } from '../../runs/index.ts';
import type { RunningSystem } from './running-system.ts';

export class Declines {
  /** By the name of such a journey, that of the seam at which its customer pays. */
  payments = new Map<string, string>();
  /** From the call that was declined in the latest visit until the customer has paid again. */
  window: readonly [from: number, to: number] | undefined;
  /** The copy of the latest visit was not declined, or got no answer. */
  hasFailed = false;
  readonly #seams: SeamWatch;
  readonly #system: RunningSystem;
  #payment: string | undefined;

  /** Must come before any fault, because the first rule that acts hides a request from the others. */
  constructor(system: RunningSystem, seams: SeamWatch) {
    this.#system = system;
    this.#seams = seams;
    system.plane.addRule({
      id: 'declines',
      decide: (request) => {
        const seam = this.#payment === undefined ? undefined : seams.seamOf(request);
        if (seam !== undefined && seamName(seam) === this.#payment)
          request.copies = { before: (deliver) => this.#decline(deliver) };
        return undefined;
      },
    });
  }

  begin(journey: string): void {
    this.#payment = this.payments.get(journey);
    this.window = undefined;
    this.hasFailed = false;
  }

  async #decline(deliver: Deliver): Promise<void> {
    const { standIns, clock, settler, signal, nodes } = this.#system;
    const from = clock.now();
    const disarm = standIns.declineNext?.();
    this.hasFailed = true;
    const { status } = await deliver();
    if (disarm?.() !== true) return;
    const since = this.#seams.seen.filter(({ view }) => view && view.receivedAt >= from);
    // Some services answer every decline with a 500.
    this.hasFailed = status === undefined || (status >= 500 && since.some(({ record }) => record?.faults.length));
    // Until it reaches a stand-in, the copy does what the plain journey does, which has trials for that.
    const call = since.findIndex(({ to }) => !nodes.some(({ role }) => role === to));
    const alikeUntil = since[call - 1]?.view?.receivedAt ?? from;
    // A trial may hold or lose the news of the decline, and the customer doesn't wait for that.
    const isDue = (): boolean =>
      standIns.pendingWork() !== undefined || msOf(clock.now() - settler.activity.changedAt) < declineMs.calm;
    await settler.waitWhile(isDue, declineMs.atMost, signal);
    this.window = [alikeUntil, clock.now()];
  }
}
