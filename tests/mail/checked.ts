import assert from 'node:assert';
import { defineJourney } from 'seamproof';
import { signup } from './target.ts';

export const checked = defineJourney({
  name: 'checked',
  run: signup.run,
  check(t, { ok }) {
    const to = `${t.id('customer')}@customer.example`;
    const told = t.mails().map((mail) => `${mail.server} ${mail.to} ${mail.subject}: ${mail.text.trim()}`);
    if (ok) assert.deepEqual(new Set(told), new Set([`mailbox ${to} Grüß dich: Hello ${to}`]), 'no welcome mail');
  },
});
