/**
 * What a protocol with messages must know: where requests and responses begin and end among the bytes of a connection.
 * `messageProtocol` makes the rest of it.
 */

/**
 * Finds the requests and responses among the bytes of one connection. Each connection has its own. It never changes or
 * drops bytes: all parts together, with what it keeps back, are the bytes that it was given.
 */
export interface MessageReader {
  /**
   * Returns the bytes in parts, in order. May keep back the beginning of a message until it knows what it is.
   * `undefined`: it doesn't understand these bytes, and has kept none of them. It is asked no more then, for neither
   * side.
   */
  fromCaller(bytes: Buffer): readonly Part[] | undefined;
  fromCallee(bytes: Buffer): readonly Part[] | undefined;
  /** What it keeps back at this moment. Asking changes nothing. */
  rest(): { readonly fromCaller: Buffer; readonly fromCallee: Buffer };
  /**
   * For protocols in which the callee may only send as much as the caller has allowed. Called when the caller doesn't
   * get the responses: returns the messages that allow the callee to go on. Empty: it may go on, or the caller is in
   * the middle of a message, and nothing can stand there.
   */
  allowMore?(): Buffer;
}

export interface Part {
  readonly bytes: Buffer;
  /**
   * The request that these bytes belong to, or whose response they belong to. Unique on the connection. Absent: they
   * belong to none, as a handshake.
   */
  readonly id?: number;
  /** This part begins the request. */
  readonly request?: RequestHead;
  /** This part ends the request, or its response. A request is over when its response has ended. */
  readonly isLast?: true;
  /** How the request ended. Only on the last part of a response. */
  readonly answer?: ResponseSummary;
  /** From the caller: it cancels the request, and no response will end it. */
  readonly cancels?: true;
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
}

export interface RequestHead {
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
}

export interface ResponseSummary {
  /** As HTTP would say it: 200 is done, 400 and up are errors. */
  readonly status: number;
  /** The protocol's own code of the error. */
  readonly problem?: string;
}
