/** One mail transaction while it passes: its envelope, and its content as it comes. */
import { mailBytesMax, type SentMail } from '../../../core/contracts/mails.ts';

const endOfData = '\r\n.\r\n';

export class Transaction {
  readonly #from: string;
  /** One counts until the server refuses it, because with PIPELINING the content may come before that reply. */
  readonly recipients = new Set<{ readonly address: string }>();
  readonly #chunks: Buffer[] = [];
  #bytes = 0;
  /** The last bytes of DATA so far. The line of the command has ended just before the first. */
  #tail = '\r\n';
  #isDotStuffed = false;

  constructor(from: string) {
    this.#from = from;
  }

  get to(): readonly string[] {
    return [...new Set(Array.from(this.recipients, ({ address }) => address))];
  }

  get mail(): SentMail {
    const sent = Buffer.concat(this.#chunks);
    // The line with the single dot goes too (RFC 5321, 4.5.2).
    const unstuffed = (): Buffer =>
      Buffer.from(sent.toString('latin1').replace(/(?<=^|\n)\.(?:\r\n$)?/g, ''), 'latin1');
    return { from: this.#from, to: this.to, content: this.#isDotStuffed ? unstuffed() : sent };
  }

  add(bytes: Buffer): void {
    if (this.#bytes < mailBytesMax) this.#chunks.push(bytes);
    this.#bytes += bytes.length;
  }

  /** Takes the next bytes after DATA. Returns how many belong to the mail, if it ends among them. */
  addData(bytes: Buffer): number | undefined {
    const text = this.#tail + bytes.toString('latin1');
    const at = text.indexOf(endOfData);
    const length = at === -1 ? undefined : at + endOfData.length - this.#tail.length;
    this.#tail = text.slice(1 - endOfData.length);
    this.#isDotStuffed = true;
    this.add(bytes.subarray(0, length));
    return length;
  }
}
