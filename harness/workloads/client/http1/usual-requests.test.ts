import { expect, test } from 'vitest';
import { registry } from '../../../registry.ts';
import type { OperationMeaning } from '../index.ts';
import { outcomeOf } from './answers.ts';
import { callOf } from './requests.ts';
import { usualRequests } from './usual-requests.ts';

const writes = registry.workloads.flatMap(({ name, functions }) =>
  Object.entries(usualRequests[name] ?? {})
    .map(([f, request]) => ({ name, f, request, meaning: functions[f] as OperationMeaning }))
    .filter(({ meaning }) => meaning.pure !== true),
);

test.each(writes)('status 409 refuses $f of $name', ({ f, request, meaning }) => {
  const operation = { f, key: 'k', value: 1, process: 0 };
  const call = { ...callOf(request(operation), meaning, operation), endpoint: { node: 'store-1', url: '' } };
  expect(outcomeOf(call, { status: 409, text: '' })).toMatchObject({ type: 'fail', error: { code: 'refused' } });
});
