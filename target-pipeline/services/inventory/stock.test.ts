import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { defined } from '../../runtime/defined.ts';
import { commit, fold, initialStock, release, reserve, type Stock, type StockDecision, type Ticket } from './stock.ts';

const stamp = (n: number): string => String(n).padStart(6, '0');
const ticket = (n: number): Ticket => [1, n];
const foldAt = (stock: Stock, n: number): Stock => fold(stock, { lowWaterMark: ticket(n), beforeHlc: stamp(n) });

type Step =
  | { readonly kind: 'reserve'; readonly orderId: string; readonly quantity: number }
  | { readonly kind: 'release' | 'commit'; readonly orderId: string };

const orderId = fc.constantFrom('o1', 'o2', 'o3', 'constructor');
const step: fc.Arbitrary<Step> = fc.oneof(
  fc.record({ kind: fc.constant('reserve' as const), orderId, quantity: fc.integer({ min: 1, max: 6 }) }),
  fc.record({ kind: fc.constantFrom('release' as const, 'commit' as const), orderId }),
);

const reserveAt = (stock: Stock, id: string, quantity: number, at: number, cause = at): StockDecision =>
  reserve(stock, {
    orderId: id,
    quantity,
    key: `${id}:reserve`,
    fingerprint: String(quantity),
    ticket: ticket(cause),
    cause: stamp(cause),
    hlc: stamp(at),
  });

const releaseAt = (
  stock: Stock,
  id: string,
  at: number,
  { sold, cause = at }: { sold?: number; cause?: number } = {},
): StockDecision =>
  release(stock, {
    orderId: id,
    key: `${id}:release`,
    fingerprint: `release ${sold}`,
    ticket: ticket(cause),
    cause: stamp(cause),
    hlc: stamp(at),
    ...defined({ sold }),
  });

function apply(stock: Stock, one: Step, at: number): { readonly stock: Stock; readonly answer: unknown } {
  if (one.kind === 'commit') return { stock: commit(stock, [one.orderId], stamp(at)), answer: 'committed' };
  const decision =
    one.kind === 'reserve' ? reserveAt(stock, one.orderId, one.quantity, at) : releaseAt(stock, one.orderId, at);
  return {
    stock: decision.kind === 'apply' ? decision.stock : stock,
    answer: decision.kind === 'apply' || decision.kind === 'duplicate' ? decision.answer : decision.kind,
  };
}

const countersOf = ({ available, reserved, sold }: Stock): object => ({ available, reserved, sold });

/** Returns a stock of ten units, of which `o1` has bought three. The reservation of `o1` has been removed. */
function soldAndFolded(foldedBefore = 100): Stock {
  const reserved = apply(initialStock(10), { kind: 'reserve', orderId: 'o1', quantity: 3 }, 1).stock;
  const folded = foldAt(commit(reserved, ['o1'], stamp(2)), foldedBefore);
  expect([countersOf(folded), folded.reservations]).toEqual([{ available: 7, reserved: 0, sold: 3 }, {}]);
  return folded;
}

describe('the stock of a SKU', () => {
  it('keeps the total number of units, is never oversold, and has counters that match its reservations', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 30 }), (steps) => {
        let stock = initialStock(10);
        for (const [at, one] of steps.entries()) {
          stock = apply(stock, one, at).stock;
          const held = (state: string): number =>
            Object.values(stock.reservations).reduce(
              (sum, each) => sum + (each.state === state ? each.quantity : 0),
              0,
            );
          expect(stock.available + stock.reserved + stock.sold).toBe(10);
          expect(stock.available).toBeGreaterThanOrEqual(0);
          expect([stock.reserved, stock.sold]).toEqual([held('reserved'), held('committed')]);
        }
      }),
    );
  });

  it('carries out a repeated request only once, and gives the first response again', async () => {
    await fc.assert(
      fc.property(
        fc.array(step, { maxLength: 20 }),
        step,
        fc.array(step, { maxLength: 5 }),
        (steps, repeated, since) => {
          const before = steps.reduce((stock, one, at) => apply(stock, one, at).stock, initialStock(10));
          const first = apply(before, repeated, 100);
          const later = since.reduce((stock, one, at) => apply(stock, one, 200 + at).stock, first.stock);
          const again = apply(later, repeated, 300);
          expect(again.answer).toEqual(first.answer);
          if (repeated.kind !== 'commit') expect(again.stock).toEqual(later);
        },
      ),
    );
  });

  it('refuses a reserve that arrives after its release, for any quantity, and gives the same response to a retry', () => {
    const released = apply(initialStock(10), { kind: 'release', orderId: 'o1' }, 1).stock;
    const refused = reserveAt(released, 'o1', 3, 2);
    if (refused.kind !== 'apply') throw new Error(refused.kind);
    expect([refused.answer, refused.stock.available]).toEqual([{ outcome: 'released', hlc: stamp(2) }, 10]);
    expect(reserveAt(refused.stock, 'o1', 3, 9)).toEqual({ kind: 'duplicate', answer: refused.answer });
  });

  it('refuses a different request with a used key, also for another order', () => {
    const { stock } = apply(initialStock(10), { kind: 'reserve', orderId: 'o1', quantity: 3 }, 1);
    expect(reserveAt(stock, 'o1', 4, 2)).toEqual({ kind: 'mismatch' });
    const stolen = {
      orderId: 'o2',
      quantity: 1,
      key: 'o1:reserve',
      fingerprint: 'of o2',
      ticket: ticket(2),
      cause: stamp(2),
      hlc: stamp(2),
    };
    expect(reserve(stock, stolen)).toEqual({ kind: 'mismatch' });
    const released = apply(stock, { kind: 'release', orderId: 'o1' }, 3).stock;
    expect(releaseAt(released, 'o1', 4, { sold: 3 })).toEqual({ kind: 'mismatch' });
  });
});

describe('folding', () => {
  it('removes old finished reservations, and keeps all counters and current reservations', () => {
    const steps: readonly Step[] = [
      { kind: 'reserve', orderId: 'kept', quantity: 1 },
      { kind: 'reserve', orderId: 'sold', quantity: 1 },
      { kind: 'commit', orderId: 'sold' },
      { kind: 'reserve', orderId: 'refused', quantity: 6 },
      { kind: 'release', orderId: 'released' },
      { kind: 'release', orderId: 'recent' },
    ];
    const stock = steps.reduce((now, one, at) => apply(now, one, at).stock, initialStock(5));
    const folded = foldAt(stock, 5);
    expect(Object.keys(folded.reservations)).toEqual(['kept', 'recent']);
    expect(countersOf(folded)).toEqual(countersOf(stock));
    expect(foldAt(folded, 5)).toBe(folded);
  });

  it('needs both the low-water mark and the retention time to have passed', () => {
    // The late reserve has a lower ticket than the release, whose saga may still ask again.
    const released = apply(initialStock(10), { kind: 'release', orderId: 'o1' }, 5).stock;
    const late = reserveAt(released, 'o1', 3, 6, 2);
    if (late.kind !== 'apply') throw new Error(late.kind);
    const keeps = (lowWaterMark: Ticket | undefined, at: number): boolean =>
      fold(late.stock, { lowWaterMark, beforeHlc: stamp(at) }) === late.stock;
    expect([keeps(undefined, 999), keeps([1, 5], 999), keeps([0, 9], 999), keeps([1, 6], 6)]).not.toContain(false);
    expect([keeps([1, 6], 7), keeps([2, 1], 7)]).toEqual([false, false]);
  });

  it('limits the size of a popular SKU to the reservations of the retention time', () => {
    let stock = initialStock(1_000_000);
    for (let at = 0; at < 3000; at += 1) {
      stock = apply(foldAt(stock, Math.max(0, at - 50)), { kind: 'reserve', orderId: `o${at}`, quantity: 1 }, at).stock;
      stock = commit(stock, [`o${at}`], stamp(at));
    }
    expect([Object.keys(stock.reservations).length, stock.sold]).toEqual([51, 3000]);
  });

  it('still lets an order give its sold units back, but only once', () => {
    const restocked = releaseAt(soldAndFolded(), 'o1', 150, { sold: 3 });
    if (restocked.kind !== 'apply') throw new Error(restocked.kind);
    expect(countersOf(restocked.stock)).toEqual({ available: 10, reserved: 0, sold: 0 });
    expect(releaseAt(restocked.stock, 'o1', 160, { sold: 3 })).toEqual({ kind: 'duplicate', answer: restocked.answer });
  });

  it('refuses a late copy of a release that it has forgotten', () => {
    const restocked = releaseAt(soldAndFolded(), 'o1', 150, { sold: 3, cause: 140 });
    if (restocked.kind !== 'apply') throw new Error(restocked.kind);
    const forgotten = foldAt(restocked.stock, 200);
    expect(forgotten.reservations).toEqual({});
    expect(releaseAt(forgotten, 'o1', 210, { sold: 3, cause: 140 })).toEqual({ kind: 'gone' });
  });

  it('refuses a reserve that is older than the removed reservations, and accepts a newer one', () => {
    const cancelled = apply(initialStock(10), { kind: 'release', orderId: 'o1' }, 5).stock;
    const forgotten = foldAt(cancelled, 100);
    expect(reserveAt(forgotten, 'o1', 3, 110, 4)).toEqual({ kind: 'gone' });
    expect(reserveAt(forgotten, 'o2', 3, 110, 105)).toMatchObject({ kind: 'apply', answer: { outcome: 'reserved' } });
  });

  it('keeps the total number of units, whenever it happens', async () => {
    const placed = fc.array(fc.tuple(step, fc.nat(12)), { maxLength: 40 });
    await fc.assert(
      fc.property(placed, (steps) => {
        let stock = initialStock(10);
        const bought = new Map<string, number>();
        for (const [at, [one, keepFor]] of steps.entries()) {
          stock = foldAt(stock, Math.max(0, at - keepFor));
          const known = Object.hasOwn(stock.reservations, one.orderId) ? stock.reservations[one.orderId] : undefined;
          if (one.kind === 'commit' && known?.state === 'reserved') bought.set(one.orderId, known.quantity);
          const sold = one.kind === 'release' && known === undefined ? bought.get(one.orderId) : undefined;
          const decision = sold === undefined ? undefined : releaseAt(stock, one.orderId, at, { sold });
          stock =
            decision === undefined ? apply(stock, one, at).stock : decision.kind === 'apply' ? decision.stock : stock;
          if (one.kind === 'release') bought.delete(one.orderId);
          expect(stock.available + stock.reserved + stock.sold).toBe(10);
          expect(Math.min(stock.available, stock.reserved, stock.sold)).toBeGreaterThanOrEqual(0);
        }
      }),
    );
  });
});
