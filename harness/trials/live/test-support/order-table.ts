/** How the services of a simulated shop find and move its orders. */
import type { Time } from '../../../../nemesis/test-support/virtual-time.ts';
import type { Clients, Rows } from './backends.ts';
import type { Blueprint } from './blueprints.ts';

/** By the row of an order: what the sweeper knows of it. No snapshot has that. */
const [failed, forgotten] = [new WeakSet<object>(), new WeakMap<object, boolean>()];

export class OrderTable {
  readonly #shop: Blueprint;
  readonly #clients: Clients;
  readonly #time: Time;

  constructor(shop: Blueprint, clients: Clients, time: Time) {
    this.#shop = shop;
    this.#clients = clients;
    this.#time = time;
  }

  move(order: string, from: string, to: string): Promise<unknown> {
    const move = (rows: Rows): boolean => {
      const moved = [...rows.values()].filter((row) => row['order'] === order && row['state'] === from);
      for (const row of moved) row['state'] = to;
      return moved.length > 0;
    };
    return this.#clients.write(order, ['UPDATE orders', move]);
  }

  stateOf(order: string): Promise<unknown> {
    return this.#clients.select(
      'orders',
      (rows) => [...rows.values()].findLast((row) => row['order'] === order)?.['state'],
      order,
    );
  }

  pending(ageMs: number): Promise<string[]> {
    const { looksBackMs = Number.POSITIVE_INFINITY, forgetsOrder } = this.#shop;
    const isOpen = ({ state, at = 0 }: { state?: unknown; at?: number }): boolean =>
      (state === 'pending' || state === 'cancelling') &&
      at <= this.#time.nowMs() - ageMs &&
      at > this.#time.nowMs() - looksBackMs;
    const isForgotten = (row: object): boolean => {
      if (forgetsOrder !== undefined && !forgotten.has(row)) forgotten.set(row, forgetsOrder());
      return forgotten.get(row) === true;
    };
    return this.#clients.select('orders', (rows) =>
      [...rows.values()].filter((row) => isOpen(row) && !isForgotten(row)).map((row) => String(row['order'])),
    );
  }

  markFailed(order: string): Promise<unknown> {
    return this.#clients.select('orders', (rows) => failed.add(rows.get(order) ?? {}), order);
  }

  takeFailed(): Promise<string[]> {
    return this.#clients.select('orders', (rows) => [...rows].flatMap(([key, row]) => (failed.delete(row) ? key : [])));
  }
}
