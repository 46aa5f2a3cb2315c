import { writeFileSync } from 'node:fs';
import { machine } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { projectOf } from './explore-cases/support/project.ts';
import { expectVerdict } from './explore-cases/support/verdicts.ts';
import { docker, hasCompose } from './test-support/engine.ts';
import { explored } from './test-support/explored.ts';
import { hasProgram } from './test-support/needs.ts';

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

it.runIf(hasCompose() && hasProgram('redis-server'))('kills no attached store, even with a budget', async () => {
  const project = await projectOf('attach-kills-store');
  const modules = path.resolve(import.meta.dirname, '../node_modules');
  writeFileSync(project.file('.env'), `LIBRARIES=/usr/lib/${machine()}-linux-gnu\nMODULES=${modules}\n`);
  const name = `attached-store-${process.pid}`;
  const compose = (...words: string[]) => docker('compose', '-p', name, '-f', project.file('compose.yaml'), ...words);
  const redis = (...words: string[]) => compose('exec', '-T', 'cache', 'redis-cli', ...words);
  onTestFinished(() => void compose('down', '--timeout', '0'));
  compose('up', '--detach');
  await expect.poll(() => redis('set', 'mine', 'kept')).toBe('OK');

  const report = await project.explore({
    only: ['lost-response api>cache', 'kill-callee api>cache'],
    more: ['--driver', 'docker', '--attach', name, '--budget', '2m'],
  });
  expectVerdict(report, 'valid', 'unknown');
  expect(redis('get', 'mine')).toBe('kept');
});
