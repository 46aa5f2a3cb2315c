/**
 * One inbox for all mails of a run. No proxy is before it: a test that waits for its mail takes no step of a journey.
 */
import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import { text } from 'node:stream/consumers';
import type { addressParser } from 'postal-mime';
import { type Mail, mailsOf } from '../../../../core/evidence/mails.ts';
import type { StandInCall } from '../../../../core/evidence/stand-ins.ts';
import { messageOf } from '../../../../core/util/message-of.ts';
import { msOf } from '../../../../core/util/nanoseconds.ts';
import { masked } from '../../../../proxy/index.ts';
import { routerOf } from '../routes.ts';
import { type Letter, partiesOf } from './letter.ts';
import { mailcatcher } from './mailcatcher.ts';
import { maildev } from './maildev.ts';
import { mailhog } from './mailhog.ts';
import { mailpit } from './mailpit.ts';
import { search } from './search.ts';

/** `isMailHog` decides the one route that MailHog and Mailpit both have. */
export type Inbox = (isMailHog: boolean) => RequestListener;

interface InboxOptions {
  readonly calls: readonly StandInCall[];
  /** Of those that came by SMTP. */
  readonly sources: WeakMap<StandInCall, Buffer>;
  /** Gets the time of each read. */
  readonly reads?: number[];
  readonly now: () => number;
  readonly remark: (text: string) => void;
}

/** `/messages/1.html` has the route `/messages/:id/html`. The id of a part may itself end like a file name. */
const format = /(?<!\/parts\/.*)\.(html|txt|plain|json|source|eml)$/;

const sourceOf = ({ headers, subject, html, text }: Mail): string =>
  [
    ...Object.entries(headers).map(
      ([name, value]) => `${name.replace(/\b\w/g, (first) => first.toUpperCase())}: ${value}`,
    ),
    `Subject: ${subject}`,
    `Content-Type: text/${html ? 'html' : 'plain'}; charset=utf-8`,
    '',
    html || text,
  ].join('\r\n');

export function openInbox({ calls, sources, reads, now, remark }: InboxOptions): Inbox {
  const removed = new Set<string>();
  const remove = (letters: readonly Letter[]): string => {
    for (const { id } of letters) removed.add(id);
    return 'ok';
  };
  const read = new Set<string>();
  const markRead = ({ id }: Letter): void => void read.add(id);
  const lettersOf = (call: StandInCall, parse: typeof addressParser): readonly Omit<Letter, 'number'>[] =>
    mailsOf(call).map((mail, at) => ({
      ...mail,
      id: `${call.id}${at}`,
      isRead: read.has(`${call.id}${at}`),
      parties: () => partiesOf(mail, parse),
      date: new Date(Date.now() - msOf(now() - call.at)),
      source: sources.get(call)?.toString() ?? sourceOf(mail),
      raw: sources.get(call),
    }));

  return (isMailHog) => {
    const router = routerOf({ ...mailcatcher, ...maildev, ...mailhog, ...mailpit, ...(isMailHog && mailhog) });
    const answer = async (request: IncomingMessage): Promise<Response> => {
      const { pathname, searchParams: query } = new URL(`http://inbox.example${request.url}`);
      const match = router(request.method ?? '', pathname.replace(format, '/$1'));
      if (pathname === '/favicon.ico') return new Response();
      if (match === undefined)
        throw new Error('it has only the reading routes of the APIs of Mailpit, MailHog, MailDev and MailCatcher');
      const body = await text(request);
      const { addressParser: parse } = await import('postal-mime');
      const letters = calls
        .flatMap((call) => lettersOf(call, parse))
        .map((one, at) => ({ ...one, number: at + 1 }))
        .filter(({ id }) => !removed.has(id))
        .reverse();
      if (request.method === 'GET') reads?.push(now());
      const { params } = match;
      const { id } = params;
      const letter =
        id === 'latest'
          ? search({ letters, query })[0]
          : letters.find((one) => id === one.id || id === String(one.number));
      if (id !== undefined && letter === undefined) return new Response('no such message', { status: 404 });
      const result = await Promise.resolve(
        match.handler({ letters, query, params, body, remove, markRead, letter: letter as Letter }),
      );
      if (result instanceof Response) return result;
      return typeof result === 'string' ? new Response(result) : Response.json(result);
    };
    const respond = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
      const whole = await answer(request).catch((error: unknown) => {
        const path = masked(request.url?.split('?')[0] ?? '', '/').text;
        remark(`the inbox can't answer ${request.method} ${path}: ${messageOf(error)}`);
        return new Response(messageOf(error), { status: 400 });
      });
      response.writeHead(whole.status, Object.fromEntries(whole.headers)).end(Buffer.from(await whole.arrayBuffer()));
    };
    return (request, response) => void respond(request, response);
  };
}
