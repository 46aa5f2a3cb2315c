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

const noSuchPart = (): Response => new Response('no such part', { status: 404 });
const noContent = (): Response => new Response(null, { status: 204 });

/** MailCatcher keeps the line ends of SMTP, and tests compare them. */
const partOf = (content: string, type: string): Response =>
  content === ''
    ? noSuchPart()
    : new Response(content.replace(/\r?\n/g, '\r\n'), { headers: { 'content-type': `${type}; charset=utf-8` } });

interface AttachedFile {
  readonly cid: string;
  readonly type: string;
  readonly filename: string;
  readonly content: Blob;
}

/** A file without a Content-ID gets one, so that a test can download it. */
async function filesOf({ raw, attachments: names }: Letter): Promise<readonly AttachedFile[]> {
  if (raw === undefined || names.length === 0) return [];
  const { default: parser } = await import('postal-mime');
  const { attachments } = await parser.parse(raw);
  return attachments.map(({ contentId, mimeType, filename, content }, at) => ({
    cid: contentId?.replace(/[<>]/g, '') ?? `part-${at + 1}`,
    type: mimeType,
    filename: filename ?? '',
    content: new Blob([typeof content === 'string' ? content : new Uint8Array(content)]),
  }));
}

async function attachmentsOf(letter: Letter): Promise<readonly object[]> {
  if (letter.raw === undefined) return letter.attachments.map((filename) => ({ filename }));
  return (await filesOf(letter)).map(({ content, ...file }) => ({
    ...file,
    size: content.size,
    href: `/messages/${letter.number}/parts/${encodeURIComponent(file.cid)}`,
  }));
}

export const mailcatcher: InboxRoutes = {
  // Tests ask for the front page to see that the server is up.
  'GET /': () => 'This inbox is a stand-in. It has an API, but no web interface.',
  'GET /messages': ({ letters }) => letters.toReversed().map(summaryOf),
  'GET /messages/:id/json': async ({ letter }) => ({
    ...summaryOf(letter),
    formats: ['source', letter.html && 'html', letter.text && 'plain'].filter(Boolean),
    attachments: await attachmentsOf(letter),
  }),
  'GET /messages/:id/plain': ({ letter }) => partOf(letter.text, 'text/plain'),
  'GET /messages/:id/html': ({ letter }) => partOf(letter.html, 'text/html'),
  'GET /messages/:id/source': ({ letter }) => letter.source,
  'GET /messages/:id/eml': ({ letter }) =>
    new Response(new Uint8Array(letter.raw ?? Buffer.from(letter.source)), {
      headers: { 'content-type': 'message/rfc822' },
    }),
  async 'GET /messages/:id/parts/:cid'({ letter, params }) {
    if (letter.raw === undefined && letter.attachments.length > 0)
      throw new Error("it keeps the contents of attachments only if they came by SMTP, not through a provider's API");
    const file = (await filesOf(letter)).find(({ cid }) => cid === params['cid']);
    if (file === undefined) return noSuchPart();
    const disposition = `attachment; filename*=UTF-8''${encodeURIComponent(file.filename)}`;
    return new Response(file.content, { headers: { 'content-type': file.type, 'content-disposition': disposition } });
  },
  'DELETE /messages/:id'({ letter, remove }) {
    remove([letter]);
    return noContent();
  },
  'DELETE /messages'({ letters, remove }) {
    remove(letters);
    return noContent();
  },
};
