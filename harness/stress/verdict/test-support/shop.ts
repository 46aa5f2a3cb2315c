/** A shop in memory, whose rows refer to each other by serial keys and by a UUID, and share a stock. */
import { randomUUID } from 'node:crypto';
import {
  type Assessment,
  type Baseline,
  changesBetween,
  Masks,
  Noise,
  Oracle,
  type Rulings,
  readRulings,
  withNames,
} from '../../../baseline/index.ts';
import type { Row, Snapshot } from '../../../targets/stores/state.ts';
import { Recorder } from '../../customers/recorder.ts';
import type { LoadCustomer } from '../../effects/index.ts';
import { type JudgedLoad, judgeLoad, unplaced } from '../index.ts';

const idPrefix = 'qshop000';
const step = { name: 'POST /orders', outcome: 'ok', status: 201, attempts: 1 } as const;

/** How often each write of one customer happens. Default: once. */
export interface Purchase extends Partial<Record<'orders' | 'payments' | 'receipts' | 'stock' | 'parcels', number>> {
  readonly outcome?: LoadCustomer['outcome'];
  /** It runs at the same time as the one before it. */
  readonly overlaps?: true;
  /** The name of the fault that hits it. */
  readonly fault?: string;
  readonly cents?: number;
  readonly batch?: number;
}

export class Shop {
  readonly #tables = new Map<string, Map<string, Row>>();
  readonly #sequences = new Map<string, number>();
  readonly #customers: LoadCustomer[] = [];
  readonly #recorder: Recorder;
  readonly #rulings: Rulings;
  readonly #masks: Masks;
  readonly #baseline: Baseline;
  readonly #reference: string;
  #left = 1_000_000;
  #visits = 0;

  /** `reference`: the column by which a payment refers to its order. */
  constructor(reference = 'order_id', rulings: Rulings = readRulings('none.accepted.yaml')) {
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
    const system = {
      standIns: { calls: [] },
      state: {},
      ends: [],
      settler: { horizonMs: 1000, activity: { background: { polls: [] } } },
    };
    const context = {
      masks,
      rulings,
      instance: { system },
      changeLog: { latest: this.#snapshot(), noise: new Noise() },
    };
    const baselines = { references: [baseline], journeys: [baseline], questions: [], doubts: [] };
    this.#recorder = new Recorder(
      { idPrefix, seen: {}, clock: { now: () => 0 } } as never,
      context as never,
      baselines as never,
    );
    this.#rulings = rulings;
    this.#masks = masks;
    this.#baseline = baseline;
    this.#customers.length = 0;
  }

  buy({
    orders = 1,
    payments = 1,
    receipts = 1,
    stock = 1,
    parcels = 1,
    outcome = 'served',
    overlaps,
    fault,
    cents = 500,
    batch = 1,
  }: Purchase = {}): LoadCustomer {
    const from = 10 * ++this.#visits;
    const key = idPrefix + this.#visits.toString(36).padStart(5, '0');
    const token = randomUUID();
    const order = this.insert(
      'orders',
      { email: `${key}000@shop.example`, token, label: `standard-parcel ${token}` },
      orders,
    );
    this.insert('payments', { [this.#reference]: order, cents, batch }, payments);
    this.insert('receipts', { about: token }, receipts);
    this.insert('parcels', { size: 'standard-parcel' }, parcels);
    this.#left -= 20 * stock;
    const answers = [[outcome === 'served' ? step : ({ ...step, outcome: 'no answer', status: 500 } as const)]];
    const ids = new Map([['id', `${key}000`]]);
    const customer = {
      key,
      journey: 'buy',
      from: overlaps ? from - 10 : from,
      to: from + 5,
      outcome,
      answers,
      ids,
      sent: new Map(),
    };
    this.#customers.push(customer);
    if (fault !== undefined) this.#hit(customer, fault);
    return customer;
  }

  sendControls(count: number): void {
    for (let at = 0; at < count; at += 1) this.#recorder.controls.add(this.buy().key);
  }

  /** Returns the last key. With 0 `times` it only uses one up, as a rollback does. */
  insert(table: string, row: Row, times = 1): number {
    const rows = this.#tables.get(table) ?? new Map<string, Row>();
    const id = (this.#sequences.get(table) ?? 0) + 1;
    this.#sequences.set(table, id);
    if (times > 0) this.#tables.set(table, rows.set(`["${id}"]`, { id, ...row }));
    return times > 1 ? this.insert(table, row, times - 1) : id;
  }

  /** Ends a period. The judge gets the recording as a file would have it. */
  async judge(rulings = this.#rulings): Promise<JudgedLoad> {
    const { recording } = await this.#recorder.record(this.#snapshot(), this.#customers);
    this.#recorder.periods.splice(0, Number.POSITIVE_INFINITY, ...recording.periods);
    return judgeLoad(JSON.parse(JSON.stringify(recording)), rulings, 'explore.accepted.yaml');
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

  #hit({ key, from }: LoadCustomer, name: string): void {
    const { records, recorded } = this.#recorder.faults;
    const fault = { id: `lost-response-${records.length + 1}`, nemesis: 'lost-response' };
    records.push({
      ...fault,
      targets: [],
      proofs: [],
      startedAt: from + 1,
      healedAt: from + 2,
      facts: { inWords: name, customers: [key] },
    });
    recorded.push({
      ...fault,
      name: `buy: ${name}`,
      journey: 'buy',
      failure: unplaced(fault.nemesis, name),
      command: '',
    });
  }

  #snapshot(): Snapshot {
    const tables = new Map(this.#tables).set('stock', new Map([['["widget"]', { left: this.#left }]]));
    return { unread: [], tables: [...tables].map(([name, rows]) => ({ name, kind: 'rows', rows: new Map(rows) })) };
  }
}
