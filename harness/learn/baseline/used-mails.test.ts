import { expect, it } from 'vitest';
import type { Change } from '../../../checkers/effects/index.ts';
import type { StandInCall } from '../../../core/evidence/stand-ins.ts';
import { usedMailsIn } from './used-mails.ts';

const callAt = (at: number, token: string) =>
  ({
    id: `m${at}`,
    at,
    method: 'DATA',
    isEffect: true,
    body: JSON.stringify({ text: `/verify/${token}` }),
  }) as StandInCall;
const mail: Change = { table: 'smtp/mails', kind: 'mail', is: 'added', key: 'm10 0 ann', cells: new Map() };

function isUsed({ path = '/verify/abc123', inboxReads = [20], column = 'token' }): boolean {
  const row: Change = { ...mail, table: 'orders', kind: 'rows', cells: new Map([[column, 'abc123']]) };
  const calls = [callAt(1, 'xyz789'), callAt(10, 'abc123')];
  return usedMailsIn([row, mail], [{ path, headers: {}, receivedAt: 30 }], { calls, inboxReads }).includes(mail);
}

it('finds a mail whose link the journey follows', () => {
  expect(isUsed({})).toBe(true);
});

it.each([
  ['a word that every mail has', { path: '/verify' }],
  ['a value that is sent before the mail is read', { inboxReads: [5, 40] }],
  ['the reference of an order', { column: 'reference' }],
])('takes %s for no use of the mail', (_, given) => {
  expect(isUsed(given)).toBe(false);
});
