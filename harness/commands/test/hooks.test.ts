import { expect, it } from 'vitest';
import { LineFinder } from '../../learn/index.ts';
import { hooksFor } from './hooks.ts';

it.each([
  ['a command', true, { command: ['sh'] }, undefined],
  ['a journey without a check', true, {}, [{ hasCheck: true }, {}]],
  ['--no-lines', false, { command: ['sh'], findsLines: false }, undefined],
  ['the reference pipeline', false, { target: 'reference' }, [{}]],
  ['journeys with checks', false, {}, [{ hasCheck: true }]],
  ['operations', false, {}, undefined],
])('with %s, the learner gets a finder of lines: %s', async (_, hasFinder, config, journeys) => {
  const hooks = await hooksFor({ config: { target: './target.ts', ...config }, workload: { journeys } } as never);
  expect(LineFinder.of(hooks) !== undefined).toBe(hasFinder);
});
