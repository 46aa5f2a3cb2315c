import { expect, it } from 'vitest';
import { stormLanesFor } from './storm-lanes.ts';

const heavy = { rate: 1.2, comfortableRate: 1.2, capacity: 0.9, cores: 2, storms: 8, hasOtherTrials: true };

it.each([
  ['a load that fills two cores', {}, [1]],
  ['the same on eight', { cores: 8 }, [1, 3, 4, 5]],
  ['a plan of storms alone', { cores: 4, hasOtherTrials: false }, [1, 2]],
  ['a light load', { comfortableRate: 5 }, [1, 3, 4, 5, 6]],
  ['one that is a little lighter', { comfortableRate: 1.4 }, [1, 3, 4]],
  ['a rate above the comfortable one', { rate: 2.5 }, [1]],
  ['a light load with one callee', { comfortableRate: 5, storms: 2 }, [1, 3]],
  ['customers who mostly wait', { capacity: 6 }, [1, 4]],
  ['the same in a rehearsal beside starts', { capacity: 1.8, rate: 0.4, comfortableRate: 0.4 }, [1, 4]],
  ['the same on four cores', { capacity: 6, cores: 4, storms: 12 }, [1, 3, 4, 5]],
  ['the same with few storms', { capacity: 6, storms: 4 }, [1]],
  ['the same with storms alone', { capacity: 6, hasOtherTrials: false }, [1, 2]],
  ['the same at a rate near the capacity', { capacity: 6, rate: 4 }, [1]],
])('chooses the lanes that make storms for %s', (_, setting, first) => {
  expect(stormLanesFor({ ...heavy, ...setting }).lanes.slice(0, 5)).toEqual(first);
});
