/** A mail as an inbox shows it, whether it came by SMTP or through a provider's API. */
import type { addressParser } from 'postal-mime';
import type { Mail } from '../../../../core/evidence/mails.ts';

export interface Party {
  readonly Name: string;
  readonly Address: string;
}

type Parties = Readonly<Record<'From' | 'To' | 'Cc' | 'Bcc' | 'ReplyTo', readonly Party[]>>;

export interface Letter extends Mail {
  readonly parties: () => Parties;
  readonly isRead: boolean;
  readonly id: string;
  /** Counts the emails of the run from 1. */
  readonly number: number;
  readonly date: Date;
  /** With its headers, and not decoded. */
  readonly source: string;
  /** The bytes that came by SMTP. An email that came through a provider's API has none. */
  readonly raw: Buffer | undefined;
}

export interface Reading {
  /** The newest first. */
  readonly letters: readonly Letter[];
  readonly query: URLSearchParams;
  readonly params: Readonly<Record<string, string>>;
  readonly body: string;
  /** The one that the path names. */
  readonly letter: Letter;
  /** Only from the inbox: they stay effects. */
  readonly remove: (letters: readonly Letter[]) => string;
  readonly markRead: (letter: Letter) => void;
}

/** Each gives text, a `Response`, or a value for JSON, or a promise of one. */
export type InboxRoutes = Readonly<Record<string, (reading: Reading) => string | object>>;

export function pageOf(letters: readonly Letter[], query: URLSearchParams): { start: number; page: readonly Letter[] } {
  const start = Number(query.get('start')) || 0;
  return { start, page: letters.slice(start, start + (Number(query.get('limit')) || 50)) };
}

export const contains = (texts: readonly string[], wanted: string): boolean =>
  texts.some((text) => text.toLowerCase().includes(wanted.toLowerCase()));

export function partsOf(source: string): { Headers: Record<string, string[]>; Body: string } {
  const [, head = '', Body = ''] = /^(.*?)(?:\r?\n\r?\n|$)(.*)/s.exec(source) ?? [];
  const Headers: Record<string, string[]> = Object.create(null);
  for (const [, name = '', value = ''] of head.replace(/\r?\n[ \t]+/g, ' ').matchAll(/^([\w-]+): *(.*)/gm))
    Headers[name] = [...(Headers[name] ?? []), value];
  return { Headers, Body };
}

export const messageIdOf = ({ id, headers }: Letter): string => headers['message-id']?.replace(/[<>]/g, '') ?? id;

/** By the headers. A recipient that only the envelope has is a blind copy. */
export function partiesOf({ from, to, headers }: Mail, parse: typeof addressParser): Parties {
  const listed = (header = ''): Party[] =>
    parse(header, { flatten: true }).map(({ name, address = '' }) => ({ Name: name, Address: address }));
  const [To, Cc] = [listed(headers['to']), listed(headers['cc'])];
  const named = new Set([...To, ...Cc].map(({ Address }) => Address.toLowerCase()));
  const Bcc = listed(to.filter((one) => !named.has(one.toLowerCase())).join());
  return { From: listed(headers['from'] ?? from), To, Cc, Bcc, ReplyTo: listed(headers['reply-to']) };
}
