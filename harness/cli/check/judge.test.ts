import { expect, it } from 'vitest';
import { malformed } from '../../check/supervise.ts';

const unknown = (f: string): unknown =>
  malformed('history.edn', 1, `the model cas-register has no function "${f}"; it knows read, write, cas`);

it('advises a model that knows the function, and for transactions the models that judge their isolation', () => {
  expect(unknown('enqueue')).toMatchObject({ problem: { advice: '--model fifo-queue or --model unordered-queue' } });
  expect(unknown('txn')).toMatchObject({ problem: { advice: expect.stringContaining('list-append') } });
  expect(JSON.stringify(unknown('txn'))).not.toContain('multi-register');
});
