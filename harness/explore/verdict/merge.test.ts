import { expect, it } from 'vitest';
import type { Exploration, Trial } from '../../../core/evidence/exploration.ts';
import type { ExploreOptions } from '../model/options.ts';
import type { PlannedTrial } from '../plan/plan.ts';
import { type Selection, select } from '../plan/selection.ts';
import { merged } from './merge.ts';

const name = 'order: kill-caller api>db COMMIT';
const unmade = { name, journey: 'order', failures: [], status: 'skipped', endings: [], tries: 0, reached: 0 } as const;
const lists = { failures: [], journeys: [], endings: [], masks: [], doubts: [], notices: [] };
const partWith = (selection: Selection): Exploration => ({
  ...lists,
  ...{ horizonMs: 0, trialsMs: 0, acceptFile: '' },
  trials: [{ ...unmade, ...selection }],
});

function mergedEitherWay(a: Selection, b: Selection): readonly Trial[] {
  const [one, other] = [partWith(a), partWith(b)];
  return [...merged([one, other], () => true).trials, ...merged([other, one], () => true).trials];
}

const required = [{ isRequired: true }, { isRequired: true }];

// Each shard learns the journey for itself, and requests that overlap may come in another order there.
it('requires a trial that one shard has left to another, which did not think it due', () => {
  const trial = { name, isReduced: false, failures: [{}] } as unknown as PlannedTrial;
  const undue = select(trial, { only: [] } as unknown as ExploreOptions, []);
  expect(mergedEitherWay({ isRequired: false, leftOutBy: 'shard' }, undue)).toMatchObject(required);
  expect(mergedEitherWay(undue, undue)).toMatchObject([{ isRequired: false }, { isRequired: false }]);
});

it('requires a trial that its own shard required, whatever the others say', () => {
  expect(mergedEitherWay({ isRequired: true }, { isRequired: false, leftOutBy: 'flag' })).toMatchObject(required);
});
