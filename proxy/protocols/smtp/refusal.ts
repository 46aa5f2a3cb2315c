/**
 * The transient error of a mail. After 354, only the end of the connection keeps a server from taking the mail. So the
 * server gets no more, and the client gets the one reply that announces such an end.
 */
import type { Failing, Part } from '../../messages/reader.ts';
import { answerOf, closing } from './replies.ts';

const reply = Buffer.from(`${closing} 4.3.0 Injected by a fault, try again later\r\n`);

export class Refusal implements Failing {
  #id: number | undefined;
  readonly #due: Part[] = [];

  begin(id: number, part: Part): Buffer {
    this.#id = id;
    this.swallows(part);
    return Buffer.alloc(0);
  }

  swallows({ id, isLast }: Part): boolean {
    if (this.#id === undefined) return false;
    if (id === this.#id && isLast)
      this.#due.push({ bytes: reply, id, isLast, answer: answerOf(closing), closes: true });
    return true;
  }

  takeResponses(): readonly Part[] {
    return this.#due.splice(0);
  }
}
