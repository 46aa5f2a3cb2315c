import { expect, it } from 'vitest';
import { sequential } from '../../../checkers/linearizable/test-support/write-history.ts';
import { painter, tellStory } from '../../../reports/index.ts';
import { violation } from './violation.ts';

it('says under the impossible operation if it may not be the first', () => {
  const linesOf = (doubt: { mayNotBeFirst?: true }): string => {
    const found = { impossible: 0, core: [], context: [], minimal: false, orders: [], ...doubt };
    const story = tellStory(found, sequential(['pop', null, 1]));
    return story === undefined ? 'no story' : violation(story, painter(false)).flat().join('\n');
  };
  expect(linesOf({ mayNotBeFirst: true })).toMatch(/allows\.\n {4}It may not be the first impossible operation/);
  expect(linesOf({})).toMatch(/allows\.$/);
});
