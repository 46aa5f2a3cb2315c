import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { deep } from '../../../tests/test-support/cases.ts';
import { type Blueprint, verdictOf } from './test-support/pipeline.ts';

const sound = fc.record({
  seed: fc.nat(),
  faults: fc.integer({ min: 2, max: 6 }),
  breadth: fc.constantFrom(1, 1, 6),
  stepMs: fc.constantFrom(10, 250),
  hasOwners: fc.boolean(),
});
const bugs = ['loss', 'double', 'stuck worker', 'refusals'] as const;
const variation = fc.record({ oneIn: fc.integer({ min: 3, max: 30 }), parcels: fc.constantFrom(0, 2) });
const quota = fc.record({ after: fc.integer({ min: 15, max: 50 }), of: fc.constantFrom('parcels', 'orders') });

const always = (allowed: readonly string[], traits: fc.Arbitrary<Partial<Blueprint>>, numRuns: number) =>
  fc.assert(
    fc.asyncProperty(sound, traits, async (base, more) => {
      expect(allowed).toContain(await verdictOf({ ...base, ...more }));
    }),
    { seed: 1, numRuns: deep ? numRuns : Math.ceil(numRuns / 4), endOnFailure: true },
  );

describe('a generated pipeline under load', { timeout: 120_000 }, () => {
  it('is valid if it is sound, however far its worker falls behind', () => always(['valid'], fc.constant({}), 10));

  it.each(bugs)('is invalid with a planted %s', (bug) => always(['invalid'], fc.constant({ bug }), 8));

  it('is invalid with a stuck worker that is slow to start again', () =>
    always(['invalid'], fc.constant({ bug: 'stuck worker', bootMs: 5000 }), 2));

  it('is invalid with a worker that only some of those faults leave stuck', () =>
    always(['invalid'], fc.constant({ bug: 'stuck worker', faults: 2, misses: 2 }), 4));

  it.each([3, 6])(
    'is not invalid because its stock in memory runs out again in the repeats of %i faults',
    async (faults) => {
      const quota = { after: 25, of: 'orders', isInMemory: true } as const;
      expect(await verdictOf({ seed: 1, faults, breadth: 6, stepMs: 10, hasOwners: true, quota })).toBe('unknown');
    },
  );

  it('is never valid if every second customer is refused for good', () =>
    always(['invalid', 'unknown'], fc.constant({ bug: 'some refusals' }), 8));

  it('is told that a partial outage would not show, if it refuses customers without faults too', async () => {
    const remarks = new Set<{ text: string }>();
    await verdictOf({ seed: 1, faults: 2, breadth: 1, stepMs: 10, hasOwners: true, isOverloaded: true }, remarks);
    expect([...remarks].map(({ text }) => text)).toEqual([expect.stringMatching(/^3 of 16 .* partial outage/)]);
  });

  // With these seeds, each repeat of the fault does meet one.
  it.each([2, 5])('is not invalid because a rare customer differs, and long faults meet it (seed %i)', async (seed) => {
    const variation = { oneIn: 100, parcels: 2 };
    expect(await verdictOf({ seed, faults: 2, breadth: 200, stepMs: 10, hasOwners: true, variation })).toBe('unknown');
  });

  it('is never invalid because its customers differ', () => always(['valid', 'unknown'], fc.record({ variation }), 40));

  it('is never invalid because something runs out', () => always(['valid', 'unknown'], fc.record({ quota }), 20));

  it('is never valid with a bug, although its customers differ', () =>
    always(
      ['invalid', 'unknown'],
      fc.record({ variation, bug: fc.constantFrom(...bugs), hasOwners: fc.constant(true) }),
      10,
    ));
});
