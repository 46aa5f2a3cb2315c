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

it.runIf(hasCompose())('loses single mails of a container, with implicit TLS and with STARTTLS', async () => {
  const target = path.join(import.meta.dirname, 'mail/containers-target.ts');
  const { verdict, summary, endings } = await explored({
    target,
    driver: 'docker',
    only: 'lost-request api>smtp.example',
  });
  expect(verdict, summary).toBe('invalid');
  expect(endings).toMatchObject(
    [465, 587].map((port) => ({
      kind: 'lost',
      without: [`smtp.example/mails subject=${port} to=$customer@customer.example`],
    })),
  );
});
