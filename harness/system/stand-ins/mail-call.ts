/** Parses a mail, and makes the call as which it is recorded. */
import type { Email } from 'postal-mime';
import type { SentMail } from '../../../core/contracts/mails.ts';
import type { StandInCall } from '../../../core/contracts/stand-ins.ts';
import { type MailBody, mailMethod } from '../../../core/evidence/mails.ts';
import { freshId } from './respond.ts';

export type MailArrival = Pick<StandInCall, 'standIn' | 'status' | 'at'>;

/** Never rejects. */
export async function callOfMail({ from, to, content }: SentMail, arrival: MailArrival): Promise<StandInCall> {
  const parsed: Partial<Email> = await import('postal-mime')
    .then(({ default: parser }) => parser.parse(content))
    // The server has taken it, so it is an effect however broken it is.
    .catch(() => ({ text: content.toString() }));
  const { subject = '', text = '', html = '', attachments = [], headers = [] } = parsed;
  const body: MailBody = { from, to, subject, text, html, attachments: attachments.map((one) => one.filename ?? '') };
  return {
    ...arrival,
    method: mailMethod,
    path: to.join(),
    headers: Object.fromEntries(headers.map(({ key, value }) => [key, value])),
    body: JSON.stringify(body),
    id: freshId(),
    responseBody: '',
    isEffect: true,
  };
}
