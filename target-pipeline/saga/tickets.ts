/**
 * Tells the inventory which of its records no saga needs any more. A clock can't tell that, because a saga may be held
 * up for any time.
 *
 * The leader gives each order a ticket, a number that rises within its term, for as long as it may send requests for
 * that order. Every request for stock carries its order's ticket, and the low-water mark: the lowest ticket in use. So
 * all requests with a lower ticket, and all those of earlier terms, belong to sagas that have finished.
 *
 * Orders that earlier leaders left unfinished have the ticket 0, and there is no mark until they have finished too.
 */
import { defined } from '../runtime/defined.ts';

export const ticketHeader = 'x-ticket';
export const lowWaterMarkHeader = 'x-low-water-mark';

const inherited = 0;

export class Tickets {
  /** By order id. New entries have the highest number, so the first has the lowest. */
  readonly #inUse = new Map<string, { readonly number: number; readonly holders: Set<unknown> }>();
  #next = inherited;

  get inUse(): number {
    return this.#inUse.size;
  }

  /** The order keeps one ticket until each of its holders has released it. Holding twice is the same as once. */
  hold(orderId: string, holder: unknown): void {
    const ticket = this.#inUse.get(orderId) ?? { number: this.#nextNumber(), holders: new Set() };
    this.#inUse.set(orderId, ticket);
    ticket.holders.add(holder);
  }

  release(orderId: string, holder: unknown): void {
    const holders = this.#inUse.get(orderId)?.holders;
    holders?.delete(holder);
    if (holders?.size === 0) this.#inUse.delete(orderId);
  }

  /** Call it once every order that earlier leaders left unfinished is held. Until then, any order may be one. */
  endInheritance(): void {
    this.#next = Math.max(this.#next, inherited + 1);
  }

  /** The headers of a request for an order that is held. They aren't in the body, which is the same in every term. */
  headersOf(orderId: string): Readonly<Record<string, string>> {
    const lowest = this.#inUse.values().next().value?.number ?? inherited;
    return {
      [ticketHeader]: String(this.#inUse.get(orderId)?.number ?? inherited),
      ...defined({ [lowWaterMarkHeader]: lowest === inherited ? undefined : String(lowest) }),
    };
  }

  #nextNumber(): number {
    return this.#next === inherited ? inherited : this.#next++;
  }
}
