/**
 * Finds the mails of one SMTP session. The request is what makes the server accept a mail: the content after DATA up to
 * its final dot, or the chunk of `BDAT … LAST`. No other command has an effect, so these belong to no request, and
 * nothing of AUTH is ever recorded.
 *
 * Each line of the client gets one reply, in order, also within AUTH. So a queue tells what a reply is to.
 */
import type { SentMail } from '../../../core/contracts/mails.ts';
import { mailMethod } from '../../../core/evidence/mails.ts';
import type { MessageReader, Part } from '../../messages/index.ts';
import { Refusal } from './refusal.ts';
import { answerOf, closing } from './replies.ts';
import { Transaction } from './transaction.ts';

type Side = 'fromCaller' | 'fromCallee';

type Awaited =
  | { readonly to: 'DATA' | 'STARTTLS' | 'other' }
  | { readonly to: 'RCPT'; refused(): void }
  | { readonly to: 'mail'; readonly id: number };

/** What the client's next bytes are. `id`: the request that they belong to. */
type Expected =
  | { readonly is: 'command' }
  | { readonly is: 'data'; readonly id?: number }
  | { readonly is: 'chunk'; readonly id: number | undefined; readonly left: number };

/** The longest lines are those of AUTH, with 12,288 bytes (RFC 4954). */
const lineBytesMax = 16 * 1024;
const awaitedMax = 10_000;
const nothing = Buffer.alloc(0);
const command: Expected = { is: 'command' };

/** Without a source route, and also without the angle brackets, which some clients leave out. */
const addressIn = (line: string): string => /:\s*(?:<(?:@[^:>]*:)?([^>]*)>|(\S*))/.exec(line)?.slice(1).join('') ?? '';

export class SmtpReader implements MessageReader {
  readonly failing = new Refusal();
  readonly #kept: Record<Side, Buffer> = { fromCaller: nothing, fromCallee: nothing };
  /** The first is the greeting. */
  readonly #awaited: Awaited[] = [{ to: 'other' }];
  /** By the ids of their requests. */
  readonly #mails = new Map<number, Transaction>();
  #transaction = new Transaction('');
  #expected = command;
  #lastId = 0;

  fromCaller(bytes: Buffer): readonly Part[] {
    return this.#read('fromCaller', bytes, (rest) => {
      const expected = this.#expected;
      if (expected.is === 'data') return this.#data(rest, expected.id);
      if (expected.is === 'chunk') return this.#chunk(rest, expected.id, expected.left);
      return lineIn(rest, (line) => this.#command(line));
    });
  }

  fromCallee(bytes: Buffer): readonly Part[] {
    return this.#read('fromCallee', bytes, (rest) => lineIn(rest, (line) => this.#reply(line)));
  }

  rest(): Readonly<Record<Side, Buffer>> {
    return { ...this.#kept };
  }

  takeMail(id: number): SentMail | undefined {
    const transaction = this.#mails.get(id);
    this.#mails.delete(id);
    return transaction?.mail;
  }

  /** `next` returns the part with which the bytes begin, or `undefined` if they are too few. */
  #read(side: Side, received: Buffer, next: (rest: Buffer) => Part | undefined): readonly Part[] {
    const parts: Part[] = [];
    let rest = this.#kept[side].length === 0 ? received : Buffer.concat([this.#kept[side], received]);
    this.#kept[side] = nothing;
    while (rest.length > 0) {
      const part = next(rest);
      if (part === undefined) break;
      if (part.isOpaque) return [...parts, { ...part, bytes: rest }];
      parts.push(part);
      rest = rest.subarray(part.bytes.length);
    }
    this.#kept[side] = rest;
    return parts;
  }

  #command(bytes: Buffer): Part {
    const line = bytes.toString().trim();
    // LMTP has a reply for each recipient of a mail.
    if (this.#awaited.length >= awaitedMax || /^LHLO /i.test(line)) return { bytes, isOpaque: true };
    const [, size, last] = /^BDAT +(\d{1,15})( +LAST)?$/i.exec(line) ?? [];
    if (last !== undefined) {
      const begun = this.#begin('BDAT');
      return { ...begun, ...this.#chunk(nothing, begun.id, Number(size)), bytes };
    }
    if (size !== undefined) this.#chunk(nothing, undefined, Number(size));
    this.#awaited.push(this.#follow(line));
    return { bytes };
  }

  #follow(line: string): Awaited {
    if (/^MAIL +FROM:/i.test(line)) this.#transaction = new Transaction(addressIn(line));
    else if (/^RCPT +TO:/i.test(line)) {
      const [{ recipients }, recipient] = [this.#transaction, { address: addressIn(line) }];
      recipients.add(recipient);
      return { to: 'RCPT', refused: () => void recipients.delete(recipient) };
    } else if (/^DATA$/i.test(line)) {
      this.#expected = { is: 'data' };
      return { to: 'DATA' };
    }
    return { to: /^STARTTLS$/i.test(line) ? 'STARTTLS' : 'other' };
  }

  #begin(method: string): Required<Pick<Part, 'id' | 'request'>> {
    const id = ++this.#lastId;
    const path = this.#transaction.to.join();
    this.#mails.set(id, this.#transaction);
    this.#awaited.push({ to: 'mail', id });
    return { id, request: { method, command: mailMethod, path, headers: {}, mayWrite: true, offers: ['fail'] } };
  }

  #data(rest: Buffer, known: number | undefined): Part {
    const head = known === undefined ? this.#begin('DATA') : { id: known };
    const length = this.#transaction.addData(rest);
    this.#expected = length === undefined ? { is: 'data', id: head.id } : command;
    return { ...head, bytes: rest.subarray(0, length), ...(length !== undefined && { isLast: true }) };
  }

  #chunk(rest: Buffer, id: number | undefined, size: number): Part {
    const bytes = rest.subarray(0, size);
    const left = size - bytes.length;
    this.#transaction.add(bytes);
    this.#expected = left === 0 ? command : { is: 'chunk', id, left };
    return id === undefined ? { bytes } : { bytes, id, ...(left === 0 && { isLast: true }) };
  }

  #reply(bytes: Buffer): Part {
    const [, digits, more] = /^([2-5]\d\d)(?:(-)|\s)/.exec(bytes.toString('latin1', 0, 4)) ?? [];
    if (digits === undefined) return { bytes, isOpaque: true };
    const code = Number(digits);
    const awaited = more === undefined ? this.#awaited.shift() : this.#awaited[0];
    if (more !== undefined) return awaited?.to === 'mail' ? { bytes, id: awaited.id } : { bytes };
    switch (awaited?.to) {
      case 'mail': {
        // The server has seen an end where the reader has not, such as a dot between bare line feeds.
        const isEarly = this.#expected.is !== 'command' && this.#expected.id === awaited.id && code !== closing;
        return { bytes, id: awaited.id, isLast: true, answer: answerOf(code), ...(isEarly && { isOpaque: true }) };
      }
      case 'DATA':
        if (code === 354 || code === closing) return { bytes };
        // A client that has not waited for this refusal has sent content that the server takes for commands.
        if (this.#expected.is !== 'data' || this.#expected.id !== undefined) return { bytes, isOpaque: true };
        this.#expected = command;
        return { bytes };
      case 'RCPT':
        if (code >= 400) awaited.refused();
        return { bytes };
      case 'STARTTLS':
        return code === 220 ? { bytes, isOpaque: true, dark: 'tls' } : { bytes };
      case 'other':
      case undefined:
        return { bytes };
    }
  }
}

function lineIn(rest: Buffer, read: (line: Buffer) => Part): Part | undefined {
  const end = rest.subarray(0, lineBytesMax).indexOf('\n');
  if (end !== -1) return read(rest.subarray(0, end + 1));
  return rest.length < lineBytesMax ? undefined : { bytes: rest, isOpaque: true };
}
