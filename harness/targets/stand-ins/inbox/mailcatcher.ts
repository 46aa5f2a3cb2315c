/** The routes with which tests read MailCatcher. It numbers its emails, and lists the oldest first. */
import type { InboxRoutes, Letter } from './letter.ts';

const summaryOf = ({ number, from, to, subject, source, date }: Letter): object => ({
  id: number,
  sender: `<${from}>`,
  recipients: to.map((address) => `<${address}>`),
  subject,
  size: String(Buffer.byteLength(source)),
  created_at: date,
});

/** MailCatcher keeps the line ends of SMTP, and tests compare them. */
const partOf = (content: string, type: string): Response =>
  content === ''
    ? new Response('no such part', { status: 404 })
    : new Response(content.replace(/\r?\n/g, '\r\n'), { headers: { 'content-type': `${type}; charset=utf-8` } });

export const mailcatcher: InboxRoutes = {
  // Tests ask for the front page to see that the server is up.
  'GET /': () => 'This inbox is a stand-in. It has an API, but no web interface.',
  'GET /messages': ({ letters }) => letters.toReversed().map(summaryOf),
  'GET /messages/:id/json': ({ letter }) => ({
    ...summaryOf(letter),
    formats: ['source', letter.html && 'html', letter.text && 'plain'].filter(Boolean),
    attachments: letter.attachments.map((filename) => ({ filename })),
  }),
  'GET /messages/:id/plain': ({ letter }) => partOf(letter.text, 'text/plain'),
  'GET /messages/:id/html': ({ letter }) => partOf(letter.html, 'text/html'),
  'GET /messages/:id/source': ({ letter }) => letter.source,
  'DELETE /messages/:id': ({ letter, remove }) => remove([letter]),
  'DELETE /messages': ({ letters, remove }) => remove(letters),
};
