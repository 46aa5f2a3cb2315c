import { expect, it } from 'vitest';
import { withoutPolls } from '../../checkers/effects/model/answers.ts';
import type { ExploreOptions } from './options.ts';
import { trialsAt } from './plan.ts';
import type { SeenSeam } from './seams.ts';
import { select } from './selection.ts';

const seams = ['query Cart', 'mutation Pay'].map((name, atMs) => {
  const mayWrite = name.startsWith('mutation');
  const view = { protocol: 'http1', method: 'POST', name, alias: 'POST /graphql', mayWrite };
  const record = { ...view, effect: mayWrite ? 'applied' : 'none' };
  return { from: 'api', to: 'shop', name, request: name, view, record, atMs, callees: new Set(['shop']) };
});
const trials = trialsAt('buy', seams as unknown as SeenSeam[], () => 1).filter(
  ({ planned }) => !planned[0]?.kind.isUnaimed,
);
const chosen = (only: string[], skip: string[] = []) =>
  trials
    .filter((trial) => select(trial, { only, skip } as unknown as ExploreOptions, []).isRequired)
    .map(({ name }) => name);

it('tries a query as a read', () => {
  expect(chosen(['query Cart'])).toEqual(['buy: lost-request api>shop query Cart']);
});

it('finds an operation by its name in HTTP too', () => {
  expect(chosen(['buy: error api>shop POST /graphql #2'])).toEqual(['buy: error api>shop mutation Pay']);
  expect(chosen(['POST /graphql'])).toEqual(chosen([]));
  expect(chosen([], ['POST /graphql'])).toEqual([]);
});

it('takes a repeated query for a poll, and no repeated mutation', () => {
  const names = ['mutation Pay', 'mutation Pay', 'query Order', 'query Order'];
  const steps = withoutPolls(names.map((name) => ({ name, outcome: 'ok', attempts: 1 })));
  expect(steps.map(({ name }) => name)).toEqual(names.slice(0, 3));
});
