/** Explorations of a worker that sends mail: to the stand-in, and to a mail server of its compose file. */
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { explore } from 'seamproof';
import { afterAll, describe, expect, it } from 'vitest';
import { explored } from './test-support/explored.ts';
import { hasProgram } from './test-support/needs.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { temporaryDirectory } from './test-support/whole-run.ts';

const directory = temporaryDirectory();
afterAll(() => directory.remove());

const target = path.join(import.meta.dirname, 'mail/target.ts');
const welcome = (server: string): string => `${server}/mails subject=Grüß_dich to=$customer@customer.example`;
const toMailbox = ['SMTP_HOST=mailbox', 'SMTP_PORT=1025'];
const canRun = hasOwnNetworksAnd('redis-server') && hasProgram('python3');

describe.runIf(canRun).each([
  ['nodemailer, with implicit TLS and AUTH', 'smtp.example', ['SMTP_PORT=465']],
  ['smtplib, with STARTTLS and AUTH', 'smtp.example', ['WORKER=python3 worker.py', 'SMTP_PORT=587']],
  ['nodemailer, to a node', 'mailbox', toMailbox],
])('%s', (_, server, targetOption) => {
  it('loses a mail in a crash if it takes the job first, which is found without a check', async () => {
    const options = [...targetOption, 'MISTAKE=takes-first'];
    const { verdict, summary, endings } = await explored({ target, targetOption: options, only: 'kill-caller' });
    expect(verdict, summary).toBe('invalid');
    expect(endings).toMatchObject([
      {
        kind: 'lost',
        trial: expect.stringContaining('kill-caller worker>redis SPOP'),
        without: [welcome(server)],
        isConfirmed: true,
      },
    ]);
  });

  it('leaves one question, about a repeated mail, once it is repaired', async () => {
    const { verdict, summary, endings, trials, doubts } = await explored({ target, targetOption });
    expect([verdict, doubts], summary).toEqual(['unknown', []]);
    expect(endings).toMatchObject([{ kind: 'review', with: [welcome(server)], without: [] }]);
    const atMail = trials.filter(({ name, status }) => name.endsWith(`${server} DATA`) && status === 'made');
    expect(atMail.map(({ failures: [first], endings: own }) => `${first?.failure}: ${own.length}`)).toEqual([
      'lost-response: 1',
      'lost-request: 0',
      'error: 0',
      'kill-caller: 1',
      'deploy: 0',
    ]);
  });
});

it.runIf(canRun)('a check reads the mails that a node has accepted', async () => {
  const { endings } = await explored({
    target,
    use: path.join(import.meta.dirname, 'mail/checked.ts'),
    targetOption: [...toMailbox, 'MISTAKE=takes-first'],
    only: 'checked: kill-caller worker>*',
  });
  expect(endings).toMatchObject([{ kind: 'lost', summary: expect.stringContaining('no welcome mail') }]);
});

it.runIf(canRun)('the files of a run have its mails, but not the password of AUTH', async () => {
  const { verdict, summary } = await explore({
    target,
    runsDirectory: directory.path,
    only: 'error worker>smtp.example',
  });
  expect(verdict, summary).toBe('valid');
  const password = 'only-in-the-source-7';
  const isStored = (text: string): boolean => spawnSync('grep', ['-rqF', text, directory.path]).status === 0;
  const texts = ['Hello ', password, btoa(password), btoa(`\0shop\0${password}`)];
  expect(texts.filter(isStored)).toEqual(['Hello ']);
});
