/** Callers with random back-offs and jitter, for 30 customers in an outage of 8 s. */
import { hash } from 'node:crypto';
import { expect, it } from 'vitest';
import { cases } from '../../tests/test-support/cases.ts';
import { type Failed, triesIn } from './tries.ts';

const outage = { ofCustomers: [], customers: 30, healedAt: 8e9 };
const edge = { from: 'api-1', to: 'pay-1', requestDigest: 'd' };

function uniformOf(seed: number): () => number {
  let drawn = 0;
  return () => hash('sha256', `${seed} ${drawn++}`, 'buffer').readUInt32BE() / 2 ** 32;
}

function triesOf(
  pausesMs: () => readonly number[],
  name = (job: number): Partial<Failed> => ({ journeys: [`${job}`] }),
) {
  return Array.from({ length: outage.customers }, (_, job) => {
    let at = (job * outage.healedAt) / outage.customers;
    return [0, ...pausesMs()].map((ms): Failed => {
      at += (ms + 3) * 1e6;
      return { ...edge, ...name(job), receivedAt: at, endedAt: at + 1e6 };
    });
  })
    .flat()
    .filter(({ receivedAt }) => receivedAt < outage.healedAt);
}

/** `jitter`: the share of each pause that is random. */
const backOff = (tries: number, firstMs: number, capMs: number, jitter: number, uniform: () => number): number[] =>
  Array.from({ length: tries - 1 }, (_, at) => Math.min(capMs, firstMs * 2 ** at) * (1 - jitter * uniform()));

const shareOf = (holds: (seed: number) => boolean): number => cases(2000).filter(holds).length / cases(2000).length;

it('hardly ever takes the jitter of a single layer for two layers, or for a loop', () => {
  const isBlamed = (seed: number): boolean => {
    const uniform = uniformOf(seed);
    const [firstMs, capMs, jitter] = [10 + 90 * uniform(), 600 + 2000 * uniform(), Math.round(2 * uniform()) / 2];
    const seen = triesIn(
      triesOf(() => backOff(11, firstMs, capMs, jitter, uniform)),
      outage,
    );
    return seen.backOff?.isNested !== false || (seen.withoutPause?.inRow ?? 0) >= 5;
  };
  expect(shareOf(isBlamed)).toBeLessThan(0.003);
});

it('nearly always sees that a back-off starts over beneath another layer', () => {
  const isSeen = (seed: number): boolean => {
    const uniform = uniformOf(seed);
    const [innerMs, outerMs, jitter] = [60 + 200 * uniform(), uniform() < 0.3 ? 0 : 500, Math.round(2 * uniform()) / 2];
    const inner = (): number[] => backOff(3, innerMs, 5000, jitter, uniform);
    const pauses = () => [...inner(), ...backOff(3, outerMs, 5000, jitter, uniform).flatMap((ms) => [ms, ...inner()])];
    return triesIn(triesOf(pauses), outage).backOff?.isNested === true;
  };
  expect(shareOf(isSeen)).toBeGreaterThan(0.98);
});

it('follows requests without an id only if they differ from customer to customer', () => {
  const pauses = () => [100, 200, 0, 100, 200];
  const [alike, own] = [triesOf(pauses, () => ({})), triesOf(pauses, (job) => ({ path: `/orders/${job}` }))];
  expect([alike, own].map((failed) => triesIn(failed, outage).backOff?.isNested)).toEqual([undefined, true]);
});

it('counts five tries at once that a layer above repeats', () => {
  const failed = triesOf(() => [0, 0, 0, 0, 500, 0, 0, 0, 0]).slice(0, 10);
  expect(triesIn(failed, outage).withoutPause).toMatchObject({ inRow: 5, tries: 10 });
});

it('needs only five requests if their pauses shrink to nothing', () => {
  const outerMs = [200, 2500, 400, 3000, 300];
  const failed = triesOf(() => outerMs.splice(0, 1).flatMap((ms) => [0, 0, 0, 0, ms, 0, 0]));
  expect(triesIn(failed, outage).backOff?.isNested).toBe(true);
});
