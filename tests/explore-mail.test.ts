/** A worker that sends mail with nodemailer. `explore-mail.deep.test.ts` has other clients and servers. */
import path from 'node:path';
import { expect, it } from 'vitest';
import { explored } from './test-support/explored.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';

it.runIf(hasOwnNetworksAnd('redis-server'))(
  'a mail is lost if the worker takes its job first, and crashes',
  async () => {
    const { verdict, summary, endings } = await explored({
      target: path.join(import.meta.dirname, 'mail/target.ts'),
      targetOption: 'MISTAKE=takes-first',
      only: 'kill-caller worker>redis SPOP',
    });
    expect(verdict, summary).toBe('invalid');
    expect(endings).toMatchObject([
      { kind: 'lost', without: [expect.stringMatching(/^smtp\.example\/mails subject=/)] },
    ]);
  },
);
