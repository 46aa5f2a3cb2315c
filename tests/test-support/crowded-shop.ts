/** A shop in memory, whose rows refer to each other by serial keys and by a UUID, and share a stock. */
import { randomUUID } from 'node:crypto';
import { type Assessment, Oracle, type Rulings } from '../../checkers/effects/index.ts';
import type { ExploredJourney } from '../../core/evidence/exploration.ts';
import { changesBetween, journeyOf, type Learned, Masks, Noise, withNames } from '../../harness/learn/index.ts';
import { readRulings } from '../../harness/rulings/index.ts';
import type { Row, Snapshot } from '../../harness/system/stores/state.ts';
import type { CrowdCustomer } from '../../harness/trials/live/attempt/crowd/crowd.ts';
import { Observer } from '../../harness/trials/live/attempt/crowd/effects/index.ts';
import { CrowdJudge, type CrowdLook } from '../../harness/trials/live/attempt/crowd/judge.ts';

const idPrefix = 'qshop000';
const step = { name: 'POST /orders', outcome: 'ok', status: 201, attempts: 1 } as const;

/** How often each write of one customer happens. Default: once. */
export interface Purchase extends Partial<Record<'orders' | 'payments' | 'receipts' | 'stock' | 'parcels', number>> {
  readonly outcome?: CrowdCustomer['outcome'];
  readonly cents?: number;
}

export class Shop {
  readonly #tables = new Map<string, Map<string, Row>>();
  readonly #sequences = new Map<string, number>();
  readonly #customers: CrowdCustomer[] = [];
  readonly #observer: Observer;
  readonly #before: Snapshot;
  readonly #rulings: Rulings;
  readonly #masks: Masks;
  readonly #baseline!: Learned;
  readonly #reference: string;
  readonly #parcels: string;
  readonly #taken: number;
  #left = 1_000_000;
  #visits = 0;

  /**
   * `reference`: the column by which a payment refers to its order. `parcels`: a table whose rows refer to none.
   * `taken`: from the stock, by each customer.
   */
  constructor(
    reference = 'order_id',
    rulings: Rulings = readRulings('none.accepted.yaml'),
    parcels = 'parcels',
    taken = 20,
  ) {
    this.#parcels = parcels;
    this.#taken = taken;
    this.#reference = reference;
    const runs = [1, 2, 3].map(() => {
      const before = this.#snapshot();
      const { ids } = this.buy();
      return { ids, earlier: [], path: [], changes: withNames(changesBetween(before, this.#snapshot()), ids) };
    });
    const masks = new Masks(rulings.isIgnored);
    masks.learn(runs.map(({ changes }) => changes));
    const done = masks.effectsOf(runs[0]?.changes ?? []);
    const baseline = {
      name: 'buy',
      runs,
      seams: [],
      steps: [step],
      states: [[], done],
      path: done.map((one) => ({ forms: [one] })),
    };
    this.#observer = new Observer({ references: [baseline], masks, idPrefix, calls: () => [] });
    this.#before = this.#snapshot();
    this.#rulings = rulings;
    this.#masks = masks;
    this.#baseline = baseline as unknown as Learned;
    this.#customers.length = 0;
  }

  /** As a journal has it. */
  get journey(): ExploredJourney {
    return journeyOf(this.#baseline);
  }

  buy({
    orders = 1,
    payments = 1,
    receipts = 1,
    stock = 1,
    parcels = 1,
    outcome = 'served',
    cents = 500,
  }: Purchase = {}): CrowdCustomer {
    const from = 10 * ++this.#visits;
    const key = idPrefix + this.#visits.toString(36).padStart(5, '0');
    const token = randomUUID();
    const order = this.insert(
      'orders',
      { email: `${key}000@shop.example`, token, label: `standard-parcel ${token}` },
      orders,
    );
    this.insert('payments', { [this.#reference]: order, cents }, payments);
    this.insert('receipts', { about: token }, receipts);
    this.insert(this.#parcels, { size: 'standard-parcel' }, parcels);
    this.#left -= this.#taken * stock;
    const answers = [[outcome === 'served' ? step : ({ ...step, outcome: 'no answer', status: 500 } as const)]];
    const ids = new Map([['id', `${key}000`]]);
    const customer = {
      key,
      journey: 'buy',
      from,
      to: from + 5,
      outcome,
      answers,
      ids,
      sent: new Map(),
      learned: this.#baseline,
      reads: () => undefined,
    };
    this.#customers.push(customer);
    return customer;
  }

  /** Returns the last key. With 0 `times` it only uses one up, as a rollback does. */
  insert(table: string, row: Row, times = 1): number {
    const rows = this.#tables.get(table) ?? new Map<string, Row>();
    const id = (this.#sequences.get(table) ?? 0) + 1;
    this.#sequences.set(table, id);
    if (times > 0) this.#tables.set(table, rows.set(`["${id}"]`, { id, ...row }));
    return times > 1 ? this.insert(table, row, times - 1) : id;
  }

  /** As a crowd is judged. */
  look({ hasHadFault = false } = {}): CrowdLook {
    const context = {
      ...{ masks: this.#masks, rulings: this.#rulings, journeys: [this.#baseline], source: {} },
      oracle: new Oracle(new Map([['buy', this.#baseline]]), this.#rulings),
      changeLog: { noise: new Noise() },
      instance: { system: { state: {}, settler: { activity: { background: { polls: [] } } } } },
    };
    const besides = { crowd: {}, leftOut: [], of: () => ({}) };
    const changes = changesBetween(this.#before, this.#snapshot());
    const observed = this.#observer.observe(() => changes, this.#customers, hasHadFault);
    return new CrowdJudge(context as never, this.#observer).judge(observed, this.#customers, besides);
  }

  /** As the explorer sees it: the only customer between two snapshots. */
  buyAlone(purchase: Purchase): Assessment {
    const before = this.#snapshot();
    const { ids, answers } = this.buy(purchase);
    const effects = this.#masks.effectsOf(withNames(changesBetween(before, this.#snapshot()), ids));
    return new Oracle(new Map([['buy', this.#baseline]]), this.#rulings).assess({
      journey: 'buy',
      steps: answers.flat(),
      effects,
    });
  }

  #snapshot(): Snapshot {
    const tables = new Map(this.#tables).set('stock', new Map([['["widget"]', { left: this.#left }]]));
    return { unread: [], tables: [...tables].map(([name, rows]) => ({ name, kind: 'rows', rows: new Map(rows) })) };
  }
}
