import { expect, it } from 'vitest';
import { lineOf, parseLine } from '../../../checkers/effects/index.ts';
import { learnedFrom } from './baseline.ts';

const stateOf = (...lines: string[]) => lines.map((line) => ({ ...parseLine(line), key: line, kind: 'rows' }));
const early = stateOf('orders state=confirmed', 'outbox sent=false');
const done = stateOf('orders state=confirmed', 'outbox sent=true', 'shipments to=ann');
const steps = ['POST /orders', 'GET /orders/:id'].map((name) => ({ name, outcome: 'ok', attempts: 1 }));
const runWith = (between: unknown) => ({
  visit: { steps },
  seams: [],
  changes: done,
  earlier: [[], between],
  path: [],
});

it.each([
  ['first', [early, done]],
  ['second', [done, early]],
])("takes a step's state from the run that has waited for the relay, if the %s has not", (_, between) => {
  const runs = { plain: [runWith(done)], warmUp: runWith(done), paced: between.map(runWith), lateness: { pauseMs: 0 } };
  const masks = { differ: () => false, effectsOf: (changes: unknown) => changes, keyedEffectsOf: () => [] };
  expect(learnedFrom(runs as never, masks as never, []).states[1]?.map(lineOf)).toEqual(done.map(lineOf));
});
