import { expect, it } from 'vitest';
import { cases } from '../../../../tests/test-support/cases.ts';
import { type Model, models } from '../../../models/index.ts';
import { unlimited } from '../../budget.ts';
import { prepare } from '../../judge.ts';
import { checkCounted, limits } from '../../test-support/budgets.ts';
import { crowdedHistory } from '../../test-support/crowded-history.ts';
import { collection } from '../../test-support/crowded-workloads.ts';
import { expectOften } from '../../test-support/often.ts';
import { canChooseRemovals, collectionMonitors, collectionSpans } from './index.ts';

it('values for the pops with an unknown result are found exactly if the search over all states explains the stack', () => {
  const { collection: actions, ...searched } = models.stack as Model<unknown>;
  const stack = collection('push', 'pop', (values) => values.pop());
  const fault = (f: string, output: unknown): unknown => (f === 'pop' ? null : output);
  const seen = { valid: 0, invalid: 0 };
  const seeds = cases(300);
  for (const seed of seeds) {
    const operations = crowdedHistory(stack, { seed, clients: 3, operations: 12, oneLostIn: 10, fault });
    const history = prepare(operations, { model: models.stack, limits });
    const { verdict } = checkCounted(operations, { model: searched, limits, evidence: 'none' });
    if ('problem' in history || verdict === 'unknown') continue;
    const partition = history.partition(0);
    const spans = collectionSpans(history, partition, (call) => actions?.as(call));
    const found =
      spans &&
      canChooseRemovals(spans, (chosen) => collectionMonitors.lifo(chosen, partition.events.length) === -1, unlimited);
    seen[verdict]++;
    if (found !== (verdict === 'valid')) expect(found, `seed ${seed}`).toBe(verdict === 'valid');
  }
  expectOften(Math.min(seen.valid, seen.invalid), seeds.length / 10);
});
