/** The routes with which tests read MailDev. It lists the oldest email first. */
import { type InboxRoutes, type Letter, messageIdOf, type Party } from './letter.ts';

const addressesOf = (parties: readonly Party[]): readonly object[] =>
  parties.map(({ Address, Name }) => ({ address: Address, name: Name }));

function emailOf(letter: Letter): object {
  const { id, subject, text, html, headers, date, isRead, from, to, attachments } = letter;
  const { From, To, Cc } = letter.parties();
  return {
    id,
    messageId: messageIdOf(letter),
    from: addressesOf(From),
    to: addressesOf(To),
    cc: addressesOf(Cc),
    envelope: { from: { address: from }, to: to.map((address) => ({ address })) },
    subject,
    // Our parser ends each part with a line break, which a test would take for a part of its link.
    text: text.replace(/\n$/, ''),
    html,
    headers,
    date,
    time: date,
    read: isRead,
    attachments: attachments.map((fileName) => ({ fileName })),
  };
}

/** For a filter such as `?to.address=ann@mail.example`. */
function hasAt(value: unknown, path: readonly string[], wanted: string): boolean {
  const [key, ...rest] = path;
  if (Array.isArray(value) && !/^\d+$/.test(key ?? '')) return value.some((one) => hasAt(one, path, wanted));
  return key === undefined ? String(value) === wanted : hasAt(Object(value)[key], rest, wanted);
}

export const maildev: InboxRoutes = {
  'GET /healthz': () => Response.json(true),
  'GET /email': ({ letters, query }) =>
    letters
      .toReversed()
      .map(emailOf)
      .filter((email) => [...query].every(([key, value]) => key === 'skip' || hasAt(email, key.split('.'), value)))
      .slice(Number(query.get('skip'))),
  'GET /email/:id'({ letter, markRead }) {
    markRead(letter);
    return emailOf({ ...letter, isRead: true });
  },
  'GET /email/:id/html': ({ letter }) =>
    new Response(letter.html, { headers: { 'content-type': 'text/html; charset=utf-8' } }),
  'GET /email/:id/source': ({ letter }) => letter.source,
  'DELETE /email/all': ({ letters, remove }) => Response.json(remove(letters) === 'ok'),
  'DELETE /email/:id': ({ letter, remove }) => Response.json(remove([letter]) === 'ok'),
};
