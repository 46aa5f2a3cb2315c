/**
 * What a protocol with messages must know: where requests and responses begin and end among the bytes of a connection.
 * `messageProtocol` makes the rest of it.
 */
import type { RequestMeaning, Rewrite } from '../../core/contracts/links.ts';
import type { SentMail } from '../../core/contracts/mails.ts';
import type { Darkness, PublishedMessage, RequestFacts } from '../../core/evidence/index.ts';
import type { Link } from '../protocol.ts';
import type { FrameFormat } from './payloads.ts';

/** `connection` makes names unique in the run, such as that of a transaction. */
export type ReaderContext = Pick<Link, 'connection' | 'edge' | 'shared' | 'idPrefix'>;

/**
 * Finds the requests and responses among the bytes of one connection. Each connection has its own. It never changes or
 * drops bytes: all parts together, with what it keeps back, are the bytes that it was given.
 */
export interface MessageReader {
  /** The methods that publish one message, whose topic is the path. */
  readonly publishes?: readonly string[];
  /** For a protocol that splits the body of a message into frames. */
  readonly frames?: FrameFormat;
  /**
   * Returns the bytes in parts, in order. May keep back the beginning of a message until it knows what it is.
   * `undefined`: it doesn't understand these bytes, and has kept none of them. It is asked no more then, for neither
   * side.
   */
  fromCaller(bytes: Buffer): readonly Part[] | undefined;
  fromCallee(bytes: Buffer): readonly Part[] | undefined;
  /** Has the caller begun a transaction that would end with the connection? Absent: never. */
  isInTransaction?(): boolean;
  /** What it keeps back at this moment. Asking changes nothing. */
  rest(): { readonly fromCaller: Buffer; readonly fromCallee: Buffer };
  /**
   * For protocols in which the callee may only send as much as the caller has allowed. Called when the caller doesn't
   * get the responses: returns the messages that allow the callee to go on. Empty: it may go on, or the caller is in
   * the middle of a message, and nothing can stand there.
   */
  allowMore?(): Buffer;
  /**
   * Called for a request whose head `offers` this, when all its bytes have been read and none has passed. The reader
   * may have read later requests by then. `undefined`: it passes as it is, untouched by the fault.
   */
  rewrite?(id: number, does: Rewrite, request: Buffer): Rewriting | undefined;
  /** Called once for each request, when it has ended in whatever way. Returns the mail that it carried. */
  takeMail?(id: number): SentMail | undefined;
  /** In place of `rewrite`, where requests interleave, or where the callee can't be made to fail one. */
  readonly failing?: Failing;
  /** Called with all parts of a request that a fault delivers twice. `undefined`: it can't be repeated. */
  repeat?(id: number, request: Buffer): Repetition | undefined;
}

/** The reader itself responds to a request that a fault fails. */
export interface Failing {
  /** Gets the first part of the request, and returns what the callee gets instead. `undefined`: it passes untouched. */
  begin(id: number, part: Part): Buffer | undefined;
  /** Is asked about each other part from the caller: must the callee not get it? */
  swallows(part: Part): boolean;
  /** What the caller is to get, if that can stand behind the parts that were returned so far. */
  takeResponses(): readonly Part[];
}

export interface Repetition {
  /** All that a caller sends on a connection with this one request. */
  readonly bytes: Buffer;
  /** For that connection. */
  readonly reader: MessageReader;
}

export interface Rewriting {
  /** What the callee gets in place of the request. It must respond to that, unless the request is one-way. */
  readonly request: Buffer;
  /** Gets all parts of the response together, and returns what the caller gets and the record says instead. */
  response?(bytes: Buffer, answer: ResponseSummary): { readonly bytes: Buffer; readonly answer: ResponseSummary };
}

/**
 * If one message answers several requests, each but the last gets a last part without bytes. These stand before the
 * part that has the bytes, so that a fault at any of the requests holds or loses the message.
 */
export interface Part {
  readonly bytes: Buffer;
  /**
   * The request that these bytes belong to, or whose response they belong to. Unique on the connection. Absent: they
   * belong to none, as a handshake.
   */
  readonly id?: number;
  /** This part begins the request. From the callee: it begins a one-way message, such as a delivery. */
  readonly request?: RequestHead;
  /** This part ends the request, or its response. A request is over when its response has ended, or it is one-way. */
  readonly isLast?: true;
  /** How the request ended. Only on the last part of a response. */
  readonly answer?: ResponseSummary;
  /** From the caller: it cancels the request, and no response will end it. */
  readonly cancels?: true;
  /** Of `takeResponses`: the connection is closed after it. */
  readonly closes?: true;
  /**
   * From the callee: the caller needs it to go on sending, so it passes even while a response is being lost. With an
   * `id`: the callee asks for more of this request.
   */
  readonly isUpkeep?: true;
  /**
   * From this part on, these bytes included, the connection has no requests that the reader can find. It is asked no
   * more, for neither side.
   */
  readonly isOpaque?: true;
  /** With `isOpaque`: why. Default: `unknown`. `false`: the rest is known to hold no requests, as replication. */
  readonly dark?: Darkness | false;
}

/** Without a `name`, it is named by its command. Without a `purpose`, it is work. */
export interface RequestHead extends RequestMeaning {
  readonly method: string;
  readonly path: string;
  /** Lower-case names. */
  readonly headers: Readonly<Record<string, string>>;
  /**
   * What the request does, in one word, if the method doesn't say it. The kind of the request, unless `classify` of the
   * target names another.
   */
  readonly command?: string;
  /** The object that the request is about, if the protocol names one. `classify` of the target may name another. */
  readonly key?: string;
  /** The protocol's own, by which the server recognises a repeated request. */
  readonly idempotencyKey?: string;
  /** For a request that publishes a batch of messages. Only with an `idPrefix`. */
  readonly published?: readonly PublishedMessage[];
}

/**
 * Its facts replace those of the request, and its `ids` are added. Without an `effect`, that of a request which may
 * write is unknown.
 */
export interface ResponseSummary extends RequestFacts {
  /** As HTTP would say it: 200 is done, 400 and up are errors. */
  readonly status: number;
  /** The protocol's own code of the error. */
  readonly problem?: string;
  /** The journeys of a delivery, where a search of its bytes would find too few or too many. */
  readonly journeys?: readonly string[];
}
