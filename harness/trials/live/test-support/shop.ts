/**
 * The services of a simulated shop, put together from a blueprint. Each `has` is a mistake, which takes a safeguard
 * away.
 */
import type { Time } from '../../../../nemesis/test-support/virtual-time.ts';
import type { Clients, Rows, Statement } from './backends.ts';
import type { Blueprint, Mistake } from './blueprints.ts';
import { cleanUp, habits } from './habits.ts';
import type { Process } from './nodes.ts';
import { OrderTable } from './order-table.ts';
import { count, debit, nextNumber, put } from './statements.ts';

/** The orders that a counter has had. No snapshot has them either. */
const counted = new WeakMap<Rows, Set<string>>();

/** When the lock of a shop with `leaseMs` expires. */
export const lockEnds = new WeakMap<Time, number>();

/** One process of the role `api` or `worker`. */
export class Service {
  readonly #shop: Blueprint;
  readonly #process: Process;
  readonly #clients: Clients;
  readonly #table: OrderTable;
  readonly #time: Time;
  readonly #fresh: () => number;
  #orders = 0;
  #connections = 0;
  #isBroken = false;
  #refusesUntilMs = 0;
  #unflushed = 0;
  #storedMs = Number.NEGATIVE_INFINITY;

  /** `fresh` never returns the same number twice. */
  constructor(shop: Blueprint, process: Process, clients: Clients, time: Time, fresh: () => number) {
    this.#shop = shop;
    this.#process = process;
    this.#clients = clients;
    this.#table = new OrderTable(shop, clients, time);
    this.#time = time;
    this.#fresh = fresh;
  }

  startApi(): void {
    if (this.#shop.noise.includes('registration')) {
      const { pid } = this.#process;
      void this.#untilDone(async () => {
        await this.#clients.write(undefined, ['INSERT instances', (rows) => put(rows, String(pid), { pid })]);
      });
    }
    if (this.#shop.noise.includes('first use'))
      void this.#clients
        .write(undefined, ['INSERT channels', (rows) => !rows.has('main') && put(rows, 'main', { health: 'untried' })])
        .catch(() => undefined);
    if (this.#shop.noise.includes('flushed count')) this.#every(this.#shop.flushMs ?? 3100, () => this.#flush());
    if (this.#has('ends every few seconds')) void this.#process.sleep(8000).then(this.#process.exit);
    if (this.#shop.handOver === 'timer' && !this.#has('no recovery at start'))
      void this.#untilDone(async () => {
        for (const order of await this.#table.pending(0)) await this.#fulfil(order);
      });
  }

  startWorker(): void {
    const { handOver, noise, abandonedAfterMs } = this.#shop;
    if (noise.includes('heartbeat')) {
      const beat: Statement = ['UPDATE workers', (rows) => put(rows, 'worker', { beat: this.#fresh() })];
      this.#every(450, () => this.#clients.write(undefined, beat));
    }
    if (noise.includes('rare heartbeat')) {
      const renew = (): Promise<unknown> =>
        this.#clients.write(undefined, ['UPDATE leases', (rows) => put(rows, 'lease', {})]);
      void renew().catch(() => undefined);
      // After the first watch of the idle system.
      void this.#process.sleep(2000).then(() => this.#every(2700, renew));
    }
    if (noise.includes('statistics')) {
      const sample: Statement = ['INSERT statistics', (rows) => put(rows, String(this.#fresh()), { load: 1 })];
      this.#every(1900, () => this.#clients.write(undefined, sample));
    }
    if (handOver === 'outbox')
      this.#every(this.#shop.relayMs ?? (noise.includes('slow relay') ? 3400 : 500), () => this.#relay());
    else if (handOver !== 'timer' && !this.#has('no recovery'))
      this.#every(this.#shop.sweepMs ?? 500, async () => {
        const isLocked = this.#time.nowMs() < (lockEnds.get(this.#time) ?? 0);
        for (const order of await this.#table.pending(isLocked ? Number.POSITIVE_INFINITY : abandonedAfterMs))
          await (handOver === 'saga' ? this.#cancel(order) : this.#fulfil(order));
        for (const order of this.#shop.sweepsTwice ? await this.#table.takeFailed() : [])
          await this.#effect(order, `${order} again`);
      });
  }

  /** `POST /carts`. Resolves with the status. */
  async addToCart(order: string): Promise<number> {
    await this.#clients.write(order, ['INSERT carts', (rows) => !rows.has(order) && put(rows, order, { order })]);
    const { suggestsAfterMs, suggestsByName } = this.#shop;
    const row = suggestsByName ? { order } : { item: 'socks' };
    const suggestion: Statement = ['INSERT suggestions', (rows) => put(rows, String(this.#fresh()), row)];
    if (suggestsAfterMs !== undefined)
      void this.#process
        .sleep(suggestsAfterMs)
        .then(() => this.#clients.write(suggestsByName && order, suggestion))
        .catch(() => undefined);
    return 201;
  }

  /** `POST /orders`, unless another step is named. */
  async order(order: string, step?: string): Promise<number> {
    if (step === 'clean-up') return this.#clients.write(order, cleanUp).then(() => 200);
    if (this.#isBroken && !this.#shop.losesItsClient) return 503;
    if (this.#time.nowMs() < this.#refusesUntilMs) return 503;
    this.#orders += 1;
    this.#unflushed += 1;
    if (this.#has('ends every few orders') && this.#orders === 8) void this.#process.sleep(20).then(this.#process.exit);
    const { handOver, noise } = this.#shop;
    const store = (): Promise<unknown> => this.#store(order);
    const storing = this.#has('statement after rollback') ? store() : this.#retrying(store);
    // Whether the order is stored is unknown after an error, so the timer must look for it.
    if (handOver === 'timer') void storing.catch(() => undefined).then(() => this.#finishLater(order));
    await storing.catch(async (error: unknown) => {
      if (this.#has('statement after rollback'))
        await this.#clients.write(order, ['INSERT lines', (rows) => put(rows, order, { order })]);
      throw error;
    });
    for (const table of this.#shop.lookups ?? []) await this.#clients.select(table, () => undefined, order);
    if (this.#shop.recountsAfterMs !== undefined) await this.#countOnce(order, this.#shop.recountsAfterMs);
    if (this.#has('swallowed debit'))
      await this.#clients.write(order, count('wallets', 'balance', -5)).catch(() => undefined);
    if (this.#has('blind retry')) await this.#retrying(() => this.#clients.write(order, count('stock', 'left', -1)));
    if (this.#shop.debitsWrongly) await this.#debitWrongly(order);
    if (this.#has('blind retry of credits')) await this.#retrying(() => this.#clients.write(order, debit));
    if (this.#has('blind retry of a total'))
      await this.#retrying(() => this.#clients.write(order, count('sales', 'total', 1)));
    if (
      this.#has('error means declined') &&
      !(await this.#causeEffect(order).then(
        () => true,
        () => false,
      ))
    ) {
      await this.#retrying(() => this.#table.move(order, 'pending', 'declined'));
      return 402;
    }
    if (this.#shop.takesTurns && this.#orders % 2 === 0) return 201;
    if (this.#shop.leavesErrors)
      await this.#fulfil(order).catch(() => lockEnds.set(this.#time, this.#time.nowMs() + (this.#shop.leaseMs ?? 0)));
    else if (handOver === 'sweeper') await this.#retrying(() => this.#fulfil(order));
    if (handOver === 'saga' && !(await this.#payOrCancel(order))) return 503;
    if (this.#has('no outbox')) await this.#clients.publish(order).catch(() => undefined);
    if (noise.includes('cache'))
      await this.#clients.write(order, ['SET cache', (rows) => put(rows, order, { order })]).catch(() => undefined);
    return 201;
  }

  async consume(order: string, ack: () => Promise<unknown>): Promise<void> {
    if (this.#has('ack first')) await ack();
    await this.#causeEffect(order);
    if (!this.#has('ack first')) await ack();
  }

  #has(mistake: Mistake): boolean {
    return this.#shop.mistake === mistake;
  }

  async #countOnce(order: string, againMs: number): Promise<void> {
    const [name, add] = count('bonus', 'points', 1);
    const once = (rows: Rows): boolean => {
      const orders = counted.get(rows) ?? new Set();
      const isNew = !orders.has(order);
      counted.set(rows, orders.add(order));
      return isNew && add(rows);
    };
    const write = (): Promise<unknown> => this.#clients.write(order, [name, once]);
    const later = (): Promise<unknown> => this.#process.sleep(againMs).then(write);
    await write().catch(() => void later().catch(() => undefined));
  }

  async #debitWrongly(order: string): Promise<void> {
    const [name, take] = count('stock', 'left', -1);
    let isApplied = false;
    const write = (): Promise<unknown> => this.#clients.write(order, [name, (rows) => (isApplied = take(rows))]);
    await write().catch(() => isApplied && write());
  }

  async #flush(): Promise<void> {
    const requests = this.#unflushed;
    this.#unflushed = 0;
    if (requests > 0) await this.#clients.write(undefined, count('usage', 'calls', requests));
  }

  /** Each try gets another. */
  async #numberFor(order: string): Promise<number | undefined> {
    if (this.#has('seat taken for each try')) {
      await this.#clients.write(order, count('seats', 'sold', 1));
      return this.#clients.select('seats', (rows) => Number(rows.get('all')?.['sold']), order);
    }
    const hasSequence = this.#shop.noise.includes('cursor') || this.#has('blind retry of a total');
    return hasSequence ? this.#clients.select('sequence', nextNumber, order) : undefined;
  }

  async #store(order: string): Promise<unknown> {
    const { handOver, noise } = this.#shop;
    const number = await this.#numberFor(order);
    const key = this.#has('no unique order') ? String(this.#fresh()) : order;
    const isOverlooked = this.#shop.overlooksRush && this.#time.nowMs() - this.#storedMs < 20;
    this.#storedMs = this.#time.nowMs();
    const row = {
      id: this.#fresh(),
      order,
      at: isOverlooked ? Number.MAX_SAFE_INTEGER : this.#storedMs,
      ...(number && { number }),
      ...(handOver !== 'outbox' && { state: 'pending' }),
      ...(this.#shop.driftsAt && { encoding: this.#orders < this.#shop.driftsAt ? 'short' : 'long' }),
      ...(noise.includes('pooled column') && { backend: this.#connections++ % 2 }),
    };
    const statements: Statement[] = [['INSERT orders', (rows) => !rows.has(key) && put(rows, key, row)]];
    if (handOver === 'outbox' && !this.#has('no outbox'))
      statements.push(['INSERT outbox', (rows) => put(rows, order, { order })]);
    if (this.#has('statement after rollback')) statements.push(['INSERT lines', (rows) => put(rows, order, { order })]);
    if (noise.includes('counter')) statements.push(count('totals', 'orders', 1));
    if (noise.includes('cursor')) statements.push(['UPDATE streams', (rows) => put(rows, 'all', { newest: number })]);
    statements.push(...(this.#shop.habits ?? []).flatMap((habit) => habits[habit](order, this.#fresh)));
    if (noise.includes('credits')) statements.push(debit);
    if (noise.includes('first use'))
      statements.push(['UPDATE channels', (rows) => put(rows, 'main', { health: 'good' })]);
    return this.#clients
      .transaction(order, statements)
      .catch((error) =>
        noise.includes('crash') && !this.#has('statement after rollback')
          ? this.#process.exit()
          : Promise.reject(error),
      );
  }

  async #relay(): Promise<void> {
    const orders = this.#shop.noise.includes('claim')
      ? this.#clients.claim('outbox')
      : this.#clients.select('outbox', (rows) => [...rows.keys()]);
    for (const order of await orders) {
      await this.#clients.publish(order);
      await this.#clients.write(order, ['DELETE outbox', (rows) => rows.delete(order)]);
    }
  }

  async #causeEffect(order: string): Promise<void> {
    if (this.#isBroken && this.#shop.notesRetries)
      await this.#clients.write(order, ['INSERT retries', (rows) => put(rows, order, { order })]);
    if (this.#isBroken && this.#shop.losesItsClient) throw new Error('the client is closed');
    if (this.#shop.noise.includes('attempt log'))
      await this.#clients.write(order, ['INSERT attempts', (rows) => put(rows, String(this.#fresh()), { order })]);
    if (this.#shop.noise.includes('attempt counter'))
      await this.#clients.write(order, count('orders', 'attempts', 1, order));
    const key = this.#has('fresh key') ? String(this.#fresh()) : order;
    await this.#effect(order, key).catch((error: unknown) => this.#effectFailed(order, error));
  }

  #effect(order: string, key: string): Promise<unknown> {
    const { effect, handOver, route = '/charges' } = this.#shop;
    if (effect === 'charge' || handOver === 'saga') return this.#clients.post(order, route, key);
    return this.#clients.write(order, ['INSERT invoices', (rows) => !rows.has(key) && put(rows, key, { order })]);
  }

  async #effectFailed(order: string, error: unknown): Promise<void> {
    if (this.#has('swallowed error')) return;
    if (this.#shop.sweepsTwice) await this.#table.markFailed(order);
    this.#refusesUntilMs = this.#time.nowMs() + (this.#shop.breakerMs ?? 0);
    if (this.#has('no restart policy')) await this.#process.exit();
    this.#isBroken ||= this.#has('broken for good') || this.#shop.losesItsClient === true;
    // It comes when the state has looked right for a while.
    if (this.#has('late retry'))
      void this.#process
        .sleep(3000)
        .then(() => this.#effect(order, `${order} again`))
        .catch(() => undefined);
    if (this.#has('endless retry')) this.#every(140, () => this.#clients.post(order, '/status', order));
    throw error;
  }

  async #fulfil(order: string): Promise<void> {
    await this.#causeEffect(order);
    await this.#table.move(order, 'pending', 'done');
  }

  #finishLater(order: string): Promise<void> {
    const finish = (): Promise<void> => this.#fulfilIfPending(order);
    if (this.#shop.givesUp) return this.#retrying(finish).catch(() => undefined);
    return this.#has('retry only at start') ? finish().catch(() => undefined) : this.#untilDone(finish);
  }

  async #fulfilIfPending(order: string): Promise<void> {
    if ((await this.#table.stateOf(order)) === 'pending') await this.#fulfil(order);
  }

  /** Resolves with whether it is paid. */
  async #payOrCancel(order: string): Promise<boolean> {
    await this.#retrying(() => this.#fulfilIfPending(order)).catch(() => this.#cancel(order));
    return (await this.#retrying(() => this.#table.stateOf(order))) === 'done';
  }

  /** The order stays pending until the refund is made, so the worker repeats both after a failure. */
  async #cancel(order: string): Promise<void> {
    await this.#table.move(order, 'pending', 'cancelling');
    if ((await this.#table.stateOf(order)) !== 'cancelling') return;
    if (!this.#has('no refund')) await this.#clients.post(order, '/refunds', order);
    await this.#table.move(order, 'cancelling', 'cancelled');
  }

  async #retrying<Value>(work: () => Promise<Value>): Promise<Value> {
    const again = (): Promise<Value> => this.#process.sleep(100).then(work);
    return work().catch(again).catch(again);
  }

  async #untilDone(work: () => Promise<void>, tries = 1): Promise<void> {
    const { retryMs = 1500, givesUpAt, triesMax } = this.#shop;
    await work().catch(async ({ cause }: Error) => {
      if (tries === triesMax || (givesUpAt !== undefined && cause === givesUpAt) || this.#shop.forgetsRetry?.()) return;
      await this.#process.sleep(retryMs);
      await this.#untilDone(work, tries + 1);
    });
  }

  #every(periodMs: number, work: () => Promise<unknown>): void {
    const loop = async (): Promise<never> => {
      for (;;)
        await this.#process
          .sleep(periodMs)
          .then(work)
          .catch(() => undefined);
    };
    void loop();
  }
}
