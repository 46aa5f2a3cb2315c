import { expect, it } from 'vitest';
import { cases } from '../../../tests/test-support/cases.ts';
import { type Model, models } from '../../models/index.ts';
import { unlimited } from '../budget.ts';
import { decider } from '../decide.ts';
import { prepare } from '../judge.ts';
import { modelProblem } from '../prepare/formulate.ts';
import { limits } from '../test-support/budgets.ts';
import { crowdedHistory } from '../test-support/crowded-history.ts';
import { otherValues, registersWithFewValues } from '../test-support/crowded-workloads.ts';
import { expectOften } from '../test-support/often.ts';
import { cellConflict } from './cell-conflict.ts';
import { cellCalls, IntervalBounds } from './monitors/index.ts';

it('a conflict that the interval bounds miss is found, and never before the first completion that the search cannot explain', () => {
  const model = models['multi-register'] as Model<unknown>;
  const { cells, ...searched } = model;
  let found = 0;
  const seeds = cases(600);
  for (const seed of seeds) {
    const operations = crowdedHistory(registersWithFewValues, {
      seed,
      clients: 6,
      operations: 40,
      oneLostIn: 30,
      fault: otherValues,
    });
    const history = prepare(operations, { model, limits });
    if ('problem' in history) throw new Error(`seed ${seed} gives no history`);
    const partition = history.partition(0);
    const calls = cellCalls(
      history,
      partition,
      (call) => cells?.as(call),
      () => null,
    );
    if (calls === undefined || !new IntervalBounds(calls, partition.events.length).narrow()) continue;
    const { conflict } = cellConflict(
      calls,
      partition,
      () => modelProblem(history, partition, model, undefined),
      unlimited,
    );
    const expected = decider(history, searched, undefined, unlimited)(partition);
    if (expected.outcome === 'not-linearizable') {
      found++;
      expect(conflict, `seed ${seed}`).toBeGreaterThanOrEqual(expected.event);
    } else expect(conflict, `seed ${seed}`).toBe(-1);
  }
  expectOften(found, seeds.length / 100);
});
