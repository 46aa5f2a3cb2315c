import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { breaksPromise, verdictOfEnding } from '../../../core/evidence/exploration.ts';
import { deep } from '../../../tests/test-support/cases.ts';
import { type Mistake, mistakes, shopsWith } from './test-support/blueprints.ts';
import { exploreSimulated } from './test-support/index.ts';

const numRuns = deep ? 100 : 3;

describe('a generated shop that is broken is never valid', () => {
  it.each(Object.keys(mistakes) as Mistake[])('%s', async (mistake) => {
    const { endsAs } = mistakes[mistake];
    const verdicts = endsAs.map((kind) => (breaksPromise({ kind }) ? 'invalid' : 'unknown'));
    const isFound = fc.property(shopsWith(mistake), async (shop) => {
      const { verdict, summary, endings, doubts } = await exploreSimulated(shop, { failFast: true });
      expect(verdict, summary).toBeOneOf(endsAs.length === 0 ? ['unknown'] : verdicts);
      const found = endings.filter((ending) => verdictOfEnding(ending) === verdict).map(({ kind }) => kind);
      if (endsAs.length === 0) expect(doubts).toContainEqual(expect.stringContaining('api-1 ended by itself'));
      else expect(found, summary).toContainEqual(expect.toBeOneOf([...endsAs]));
    });
    await fc.assert(isFound, { numRuns });
  });
});
