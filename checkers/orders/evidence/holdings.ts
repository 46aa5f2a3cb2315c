/** How many units of a SKU orders hold in a span of time. Each question costs two binary searches. */
import { quantitiesBySku } from './calls.ts';

/** These items are held from one time to another, in nanoseconds since the run began. `to` may be `Infinity`. */
export interface Holding {
  readonly items: readonly { readonly sku: string; readonly quantity: number }[];
  readonly from: number;
  readonly to: number;
}

type Change = readonly [time: number, units: number];

/** Running sums of units, by time. */
class Sums {
  readonly #times: number[] = [];
  readonly #sums: number[] = [];

  constructor(changes: readonly Change[]) {
    let sum = 0;
    for (const [time, units] of changes.filter(([at]) => Number.isFinite(at)).sort(([a], [b]) => a - b)) {
      sum += units;
      this.#times.push(time);
      this.#sums.push(sum);
    }
  }

  /** The units of all changes up to this time. */
  upTo(time: number): number {
    let [low, high] = [0, this.#times.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#times[middle] as number) <= time) low = middle + 1;
      else high = middle;
    }
    return low === 0 ? 0 : (this.#sums[low - 1] as number);
  }
}

export class Holdings {
  readonly #bySku = new Map<string, { readonly begun: Sums; readonly ended: Sums }>();

  constructor(holdings: readonly Holding[]) {
    const changes = new Map<string, { readonly begun: Change[]; readonly ended: Change[] }>();
    for (const { items, from, to } of holdings) {
      for (const [sku, quantity] of quantitiesBySku(items)) {
        const ofSku = changes.get(sku) ?? { begun: [], ended: [] };
        ofSku.begun.push([from, quantity]);
        ofSku.ended.push([to, quantity]);
        changes.set(sku, ofSku);
      }
    }
    for (const [sku, { begun, ended }] of changes)
      this.#bySku.set(sku, { begun: new Sums(begun), ended: new Sums(ended) });
  }

  /** The units of all holdings that touch the span. No moment of it had more. */
  atMost(sku: string, from: number, to: number): number {
    return this.#difference(sku, to, from - 1);
  }

  /** The units that were held before the span, less all that were given back by its end. No moment of it had fewer. */
  atLeast(sku: string, from: number, to: number): number {
    return Math.max(0, this.#difference(sku, from - 1, to));
  }

  #difference(sku: string, begunBy: number, endedBy: number): number {
    const sums = this.#bySku.get(sku);
    return sums === undefined ? 0 : sums.begun.upTo(begunBy) - sums.ended.upTo(endedBy);
  }
}
