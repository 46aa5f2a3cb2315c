/** The routes with which tests read MailHog. It shows a mail as it was sent, so tests decode it themselves. */
import { contains, type InboxRoutes, type Letter, pageOf, partsOf } from './letter.ts';

function addressOf(address: string): object {
  const [Mailbox, Domain] = address.split('@');
  return { Relays: null, Mailbox, Domain, Params: '' };
}

function contentOf(source: string): ReturnType<typeof partsOf> & { Size: number; MIME: object | null } {
  const { Headers, Body } = partsOf(source);
  const boundary = /boundary="?([^";]+)/.exec(Headers['Content-Type']?.[0] ?? '')?.[1];
  const parts = boundary === undefined ? null : Body.split(`--${boundary}`).slice(1, -1);
  return { Headers, Body, Size: source.length, MIME: parts && { Parts: parts.map((one) => contentOf(one.trim())) } };
}

function messageOf({ id, from, to, date, source }: Letter): object {
  const Content = contentOf(source);
  const Raw = { From: from, To: to, Data: source };
  return { ID: id, From: addressOf(from), To: to.map(addressOf), Created: date, Content, MIME: Content.MIME, Raw };
}

function listOf(found: readonly Letter[], query: URLSearchParams): object {
  const { start, page } = pageOf(found, query);
  return { total: found.length, count: page.length, start, items: page.map(messageOf) };
}

export const mailhog: InboxRoutes = {
  'GET /api/v1/messages': ({ letters }) => letters.map(messageOf),
  'GET /api/v1/messages/:id': ({ letter }) => messageOf(letter),
  'GET /api/v1/messages/:id/download': ({ letter }) => letter.source,
  'DELETE /api/v1/messages/:id': ({ letter, remove }) => remove([letter]),
  'GET /api/v2/messages': ({ letters, query }) => listOf(letters, query),
  'GET /api/v2/search'({ letters, query }) {
    const kind = query.get('kind');
    if (!['from', 'to', 'containing'].includes(kind ?? '') || !query.get('query'))
      throw new Error('a search needs a `query`, and the `kind` from, to or containing');
    const found = letters.filter(({ from, to, source }) =>
      contains(kind === 'to' ? to : [kind === 'from' ? from : source], query.get('query') ?? ''),
    );
    return listOf(found, query);
  },
};
