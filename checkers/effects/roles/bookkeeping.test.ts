import { expect, it } from 'vitest';
import { suspectsIn } from './bookkeeping.ts';

it('suspects a table that is called `retry` of bookkeeping, but no job that waits there', () => {
  const row = { table: 'broker/asynq:{default}:retry', is: 'added', kind: 'rows', cells: new Map() } as const;
  expect([suspectsIn([row]), suspectsIn([{ ...row, kind: 'queue' }])]).toEqual([[row.table], []]);
});
