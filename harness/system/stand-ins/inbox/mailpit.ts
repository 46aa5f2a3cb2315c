/** The routes with which tests read Mailpit. */
import { textOfHtml } from './html-text.ts';
import { type InboxRoutes, type Letter, messageIdOf, pageOf, partsOf, type Reading } from './letter.ts';
import { search } from './search.ts';

function headOf(letter: Letter): object {
  const { id, subject, source } = letter;
  const { From, ...others } = letter.parties();
  return {
    ID: id,
    MessageID: messageIdOf(letter),
    From: From[0] ?? null,
    ...others,
    Tags: [],
    Subject: subject,
    Size: source.length,
  };
}

/** Mailpit makes a text of a mail that has only HTML. */
const textOf = ({ text, html }: Letter): string => text || textOfHtml(html, 'with links');

const unreadIn = (letters: readonly Letter[]): number => letters.filter(({ isRead }) => !isRead).length;

function listOf(found: readonly Letter[], { letters, query }: Reading): object {
  const { start, page } = pageOf(found, query);
  const messages = page.map((one) => ({
    ...headOf(one),
    Read: one.isRead,
    Created: one.date,
    Attachments: one.attachments.length,
    Snippet: (textOfHtml(one.html, 'without links') || one.text).replace(/\s+/g, ' ').slice(0, 250),
  }));
  const ofFound = { messages_count: found.length, messages_unread: unreadIn(found) };
  return {
    total: letters.length,
    unread: unreadIn(letters),
    count: page.length,
    ...ofFound,
    start,
    tags: [],
    messages,
  };
}

/** A route that marks its message as read. */
const opening =
  (show: (letter: Letter) => string | object): InboxRoutes[string] =>
  ({ letter, markRead }) => {
    markRead(letter);
    return show(letter);
  };

export const mailpit: InboxRoutes = {
  'GET /api/v1/info': ({ letters }) => ({ Version: 'stand-in', Messages: letters.length }),
  'GET /livez': () => '',
  'GET /readyz': () => '',
  'GET /api/v1/messages': (reading) => listOf(reading.letters, reading),
  'GET /api/v1/search': (reading) => listOf(search(reading), reading),
  'GET /api/v1/message/:id': opening((letter) => ({
    ...headOf(letter),
    Date: letter.date,
    Text: textOf(letter),
    HTML: letter.html,
    Inline: [],
    Attachments: letter.attachments.map((FileName) => ({ FileName })),
  })),
  'GET /api/v1/message/:id/raw': ({ letter }) => letter.source,
  'GET /api/v1/message/:id/headers': ({ letter }) => partsOf(letter.source).Headers,
  'GET /view/:id/txt': opening(textOf),
  'GET /view/:id/html': opening(({ html }) =>
    html === ''
      ? new Response('this message has no HTML', { status: 404 })
      : new Response(html, { headers: { 'content-type': 'text/html; charset=utf-8' } }),
  ),
  'DELETE /api/v1/search': (reading) => reading.remove(search(reading)),
  'DELETE /api/v1/messages'({ letters, body, remove }) {
    const { ids, IDs = ids } = JSON.parse(body || '{}');
    return remove(letters.filter(({ id }) => !IDs?.length || IDs.includes(id)));
  },
};
