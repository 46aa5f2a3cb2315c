import { expect, it } from 'vitest';
import { lost, request } from '../test-support/checkout.ts';
import { findRepeats, repeatText } from './repeats.ts';

const step = (atMs: number, name: string, more = {}) =>
  request(atMs, 'client->api', name, { endedAt: (atMs + 9) * 1e6, ...more });
const mail = (atMs: number, more = {}) => request(atMs, 'api->smtp', 'DATA', { protocol: 'smtp', ...more });
const mailsRepeatedIn = (...records: ReturnType<typeof request>[]) =>
  findRepeats(records, String).filter(([{ to }]) => to === 'smtp').length;

it('does not take the mail of the next step for a retry of a lost one', () => {
  expect(mailsRepeatedIn(step(10, 'POST /users'), mail(11, lost), step(20, 'POST /invitations'), mail(21))).toBe(0);
});

it('sees a retry within one step, and in a step that the customer has repeated', () => {
  expect(mailsRepeatedIn(step(10, 'POST /users'), mail(11, lost), mail(13))).toBe(1);
  const failed = step(10, 'POST /users', { status: 503 });
  expect(mailsRepeatedIn(failed, mail(11, lost), step(20, 'POST /users'), mail(21))).toBe(1);
});

it('takes the redelivery of a webhook for its retry, and not the next event', () => {
  const event = (atMs: number, requestDigest: string, more = {}) =>
    request(atMs, 'pay.example->api', 'POST /webhook', { requestDigest, ...more });
  const repeats = findRepeats([event(1, 'a', lost), event(2, 'b'), event(3, 'a')], String);
  expect(repeats.map((attempts) => attempts.map(({ id }) => id))).toEqual([[1, 3]]);
});

it("takes the harness's copy of a call between services for no try of the customer", () => {
  const copy = request(2, 'api->bank', 'POST /charges', { faults: ['retried', 'copy'] });
  expect(repeatText(copy, copy, 2)).toContain('by the harness');
});
