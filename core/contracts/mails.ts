/** A mail as SMTP has carried it, before it is parsed. */
export interface SentMail {
  /** The addresses of the envelope, without recipients that the server refused. */
  readonly from: string;
  readonly to: readonly string[];
  /** Its header and body. */
  readonly content: Buffer;
}

/** About so much of a mail's content is kept. Subject and text come first, so only attachments are cut off. */
export const mailBytesMax = 16 * 2 ** 20;
