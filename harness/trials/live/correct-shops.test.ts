import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { deep } from '../../../tests/test-support/cases.ts';
import { readRulings } from '../../rulings/index.ts';
import { correctShops } from './test-support/blueprints.ts';
import { exploreSimulated } from './test-support/index.ts';

const numRuns = deep ? 500 : 15;

describe('a generated shop that is correct', () => {
  it('is valid once its team has ruled on bookkeeping and compensation', async () => {
    const isValid = fc.property(correctShops, async (shop) => {
      const { verdict, summary } = await exploreSimulated(shop);
      expect(verdict, summary).toBe('valid');
    });
    await fc.assert(isValid, { numRuns });
  });

  it('is never invalid without an accept file', async () => {
    const isNotInvalid = fc.property(correctShops, async (shop) => {
      const { verdict, summary } = await exploreSimulated(shop, { rulings: readRulings('') });
      expect(verdict, summary).not.toBe('invalid');
    });
    await fc.assert(isNotInvalid, { numRuns });
  });
});
