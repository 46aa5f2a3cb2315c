/** Explorations of two services that speak gRPC. */
import path from 'node:path';
import { expect, it } from 'vitest';
import { explored } from './test-support/explored.ts';

const target = path.join(import.meta.dirname, 'grpc-shop/target.ts');
const trialOf = (failure: string): string => `pay: ${failure} api>payments shop.Payments/Pay`;

it.each([
  ['ignores-errors', 'error', 'lost'],
  ['ignores-keys', 'duplicate', 'doubled'],
])('finds a service that %s', async (weakness, failure, kind) => {
  const trial = trialOf(failure);
  const found = await explored({ target, only: trial, targetOption: `WEAKNESS=${weakness}` });
  expect(found, found.summary).toMatchObject({ verdict: 'invalid', endings: [{ kind, trial }] });
});

it('is valid once they are repaired, with errors and duplicates among its trials', async () => {
  const { verdict, summary, trials } = await explored({ target });
  expect(verdict, summary).toBe('valid');
  const made = trials.filter(({ status }) => status === 'made').map(({ name }) => name);
  expect(made).toEqual(expect.arrayContaining(['error', 'duplicate'].map(trialOf)));
});
