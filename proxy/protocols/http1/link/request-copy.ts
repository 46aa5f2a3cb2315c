/** Collects a request while it passes, so that the proxy can deliver it a second time. */

/** The proxy does not deliver a larger request twice, because it would have to keep all of it in memory. */
const limitBytes = 1024 * 1024;

export class RequestCopy {
  readonly head: Buffer;
  readonly #body: Buffer[] = [];
  #bytes = 0;

  constructor(head: Buffer) {
    this.head = head;
  }

  add(part: Buffer): void {
    this.#bytes += part.length;
    if (this.#bytes <= limitBytes) this.#body.push(part);
  }

  /**
   * Returns the whole body, or `undefined` if it was too large to keep. Call it once the request has arrived in full.
   */
  body(): Buffer | undefined {
    return this.#bytes > limitBytes ? undefined : Buffer.concat(this.#body);
  }
}
