/**
 * A mail is recorded like a call of a stand-in, also if a node such as Mailpit has got it. So checks, endings and
 * stories find it in the same way.
 */
import type { StandInCall } from './stand-ins.ts';

/** A mail that a service handed to a mail server. */
export interface Mail {
  /** The stand-in, or the role of the node, that got it. */
  readonly server: string;
  /** The address of the envelope's sender. */
  readonly from: string;
  /** The addresses of the envelope's recipients, so also those of Cc and Bcc. */
  readonly to: readonly string[];
  /** Decoded, like `text` and `html`. Each is empty if the mail has none. */
  readonly subject: string;
  readonly text: string;
  readonly html: string;
  /** The names of the attached files. */
  readonly attachments: readonly string[];
  /** Lower-case names. */
  readonly headers: Readonly<Record<string, string>>;
}

/** What the body of a mail's call has, as JSON. */
export type MailBody = Omit<Mail, 'server' | 'headers'> & Partial<Pick<Mail, 'headers'>>;

/** The `method` of a mail's call and request. No route of HTTP has it. */
export const mailMethod = 'DATA';

export const isMail = ({ method, isEffect }: StandInCall): boolean => isEffect && method === mailMethod;

/** The mails that a call has sent, by SMTP or through a provider's API. */
export function mailsOf(call: StandInCall): readonly Mail[] {
  const { standIn: server, body, headers, isEffect, mails = [] } = call;
  if (isMail(call)) return [{ server, ...(JSON.parse(body) as MailBody), headers }];
  return isEffect ? mails.map((mail) => ({ server, headers: {}, ...mail })) : [];
}
