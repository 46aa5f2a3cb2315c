import path from 'node:path';
import { expect, it } from 'vitest';
import { hasCompose } from './test-support/engine.ts';
import { explored } from './test-support/explored.ts';

it.runIf(hasCompose())('explores a compose project in containers, where a close is still no reset', async () => {
  const { verdict, summary, endings, trials } = await explored({
    target: path.join(import.meta.dirname, 'unread-link/target.ts'),
    driver: 'docker',
    targetOption: 'RESEND=close',
    skip: 'pay.example',
  });
  expect(verdict, summary).toBe('invalid');
  expect(endings).toMatchObject([{ kind: 'doubled', trial: 'pay: closed api>ledger turn #2' }]);
  expect(trials.filter(({ isRequired, status }) => isRequired && status !== 'made')).toEqual([]);
});
