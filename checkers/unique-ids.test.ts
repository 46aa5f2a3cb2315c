import { describe, expect, it } from 'vitest';
import { orderIds } from './orders/ids.ts';
import { clausesOf, evidenceOf, historyOf } from './test-support/evidence.ts';
import { placing } from './test-support/orders.ts';
import { checkUniqueIds, uniqueIds } from './unique-ids.ts';

const judge = (...calls: Parameters<typeof historyOf>[0]) =>
  checkUniqueIds(evidenceOf({ history: historyOf(calls) }), [orderIds]);
const generate = (id: unknown, from: number) => ({ f: 'generate', from, outcome: 'ok' as const, result: id });

describe('unique-ids', () => {
  it('is valid when all ids differ, even if only by type', () => {
    expect(judge(generate(1, 10), generate('1', 20), generate([1], 30))).toMatchObject({
      verdict: 'valid',
      examined: { generated: 3 },
    });
  });

  it('is violated when an id was given out twice, even with its properties in another order', () => {
    const result = judge(generate({ node: 1, count: 2 }, 10), generate(7, 20), generate({ count: 2, node: 1 }, 30));
    expect(clausesOf(result)).toEqual(['id-given-twice']);
    expect(result.evidence[0]?.operations).toEqual([0, 1, 4, 5]);
  });

  it('names last the operation that got the id last, because reports take the time of the violation from it', () => {
    const result = judge({ ...generate(1, 10), to: 50 }, { ...generate(1, 20), to: 30 });
    expect(result.evidence[0]?.operations).toEqual([1, 2, 0, 3]);
  });

  it('ignores ids of operations that did not succeed', () => {
    expect(
      judge(generate(1, 10), { ...generate(1, 20), outcome: 'info' }, { ...generate(1, 30), outcome: 'fail' }).verdict,
    ).toBe('valid');
  });

  it('is violated when two placements got the same order, but not when one placement was repeated', () => {
    const [first, other] = [placing('a', 100, 1, 10), placing('b', 100, 1, 30)];
    expect(clausesOf(judge(generate(1, 1), first, { ...other, result: first.result }))).toEqual(['order-given-twice']);
    expect(judge(generate(1, 1), first, { ...first, from: 50, to: 60 }, other).verdict).toBe('valid');
  });

  it('is unknown when nothing was generated, and applies only to histories with `generate`', () => {
    expect(judge(placing('a', 100, 1, 10)).verdict).toBe('unknown');
    expect(uniqueIds([]).applies?.(evidenceOf({ history: historyOf([placing('a', 100, 1, 10)]) }))).toBe(false);
    expect(uniqueIds([]).applies?.(evidenceOf({ history: historyOf([generate(1, 10)]) }))).toBe(true);
  });
});
