/** Explorations of a link whose protocol no reader knows. */
import path from 'node:path';
import { expect, it } from 'vitest';
import { explored } from './test-support/explored.ts';

const turns = { target: path.join(import.meta.dirname, 'unread-link/target.ts'), only: 'api>ledger turn' };

it.each([
  ['reset', 'lost-response'],
  ['close', 'closed'],
])('finds a charge that is resent after a %s, although the trial before broke the connection', async (how, failure) => {
  expect(await explored({ ...turns, targetOption: `RESEND=${how}` })).toMatchObject({
    verdict: 'invalid',
    endings: [{ kind: 'doubled', trial: `pay: ${failure} api>ledger turn #2` }],
  });
});

it('is valid if nothing is resent, and names the link', async () => {
  const { verdict, summary, notices } = await explored(turns);
  expect(verdict, summary).toBe('valid');
  expect(notices.join()).toContain("api → ledger can't be read");
});

it.each([
  ['other traffic shifts the turns', { targetOption: 'POLL=on' }],
  ['more than 30 turns', { targetOption: 'QUOTES=40', only: 'turn #3' }],
])('is not valid, and says: %s', async (reason, options) => {
  const { verdict, trials } = await explored({ ...turns, ...options });
  expect(verdict).toBe('unknown');
  expect(trials.find(({ status }) => status === 'not reached')?.why).toContain(reason);
});
