/** Reads MongoDB's wire protocol. Each command is a request, and the header of its reply names it. */
import type { Rewrite } from '../../../core/contracts/links.ts';
import { type Frame, Frames, notUnderstood } from '../../messages/frames.ts';
import type { MessageReader, Part, ReaderContext, Rewriting } from '../../messages/index.ts';
import { decodeMessage, headerBytes, lengthOf, opcodeOf, opcodes, requestIdOf, responseToOf } from './message.ts';
import { failAsNotPrimary } from './not-primary.ts';
import { readReply } from './reply.ts';
import { type Asked, readRequest } from './request.ts';
import { createTransactions, type Transactions } from './transactions.ts';

/** Drivers wait for each reply before they send the next request. */
const unansweredMax = 1000;

const compressed: Frame = { isOpaque: true, dark: 'compression' };

export class MongoReader implements MessageReader {
  readonly #requests = new Frames({ headerBytes, lengthOf, read: (bytes, isWhole) => this.#request(bytes, isWhole) });
  readonly #replies = new Frames({ headerBytes, lengthOf, read: (bytes) => this.#reply(bytes) });
  readonly #transactions: Transactions;
  /** By the id that the reply will name. Without an `id`: the request has had its reply, and the server sends more. */
  readonly #awaited = new Map<number, { readonly id?: number; readonly asked: Asked }>();
  #count = 0;
  #topologyVersion: Buffer | undefined;

  constructor({ shared }: ReaderContext) {
    this.#transactions = shared(createTransactions);
  }

  fromCaller(bytes: Buffer): readonly Part[] {
    return this.#requests.read(bytes);
  }

  fromCallee(bytes: Buffer): readonly Part[] {
    return this.#replies.read(bytes);
  }

  rest() {
    return { fromCaller: this.#requests.kept, fromCallee: this.#replies.kept };
  }

  rewrite(id: number, _does: Rewrite, request: Buffer): Rewriting | undefined {
    const awaited = this.#awaited.get(requestIdOf(request));
    if (awaited?.id !== id || opcodeOf(request) !== opcodes.message) return undefined;
    // The reply will be that to another command, and says nothing of the transaction.
    this.#awaited.set(requestIdOf(request), { id, asked: { ...awaited.asked, transaction: undefined } });
    return failAsNotPrimary(request, this.#topologyVersion);
  }

  #request(bytes: Buffer, isWhole: boolean): Frame {
    const opcode = opcodeOf(bytes);
    if (opcode === opcodes.compressed) return compressed;
    const message = opcode === opcodes.reply ? undefined : decodeMessage(bytes);
    const requestId = requestIdOf(bytes);
    if (message === undefined || this.#awaited.has(requestId) || this.#awaited.size >= unansweredMax)
      return notUnderstood;
    const asked = readRequest(message, isWhole, this.#transactions);
    const id = ++this.#count;
    if (!message.hasMoreToCome) this.#awaited.set(requestId, { id, asked });
    return { id, request: asked.head, isLast: true };
  }

  #reply(bytes: Buffer): Frame {
    const opcode = opcodeOf(bytes);
    if (opcode === opcodes.compressed) return compressed;
    const message = opcode === opcodes.query ? undefined : decodeMessage(bytes);
    const awaited = this.#awaited.get(responseToOf(bytes));
    if (message === undefined || awaited === undefined) return notUnderstood;
    const { id, asked } = awaited;
    this.#awaited.delete(responseToOf(bytes));
    if (message.hasMoreToCome) this.#awaited.set(requestIdOf(bytes), { asked });
    const version = asked.head.purpose === 'idle' ? message.body?.get('topologyVersion') : undefined;
    if (version?.isWhole === true) this.#topologyVersion = Buffer.from(version.encoded);
    const answer = readReply(asked, message.body);
    if (id !== undefined) return { id, isLast: true, answer };
    const request = { ...asked.head, purpose: answer.purpose ?? asked.command.purpose };
    return { id: ++this.#count, request, isLast: true };
  }
}
