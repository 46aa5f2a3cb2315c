/**
 * Computes a short digest of a body. It shows when a request is sent again with another body, or when the same request
 * gets another response.
 */
import { createHash, type Hash, hash } from 'node:crypto';

const digestHexDigits = 16;

export class BodyDigest {
  #only: Buffer | undefined;
  #hash: Hash | undefined;

  /** Most bodies arrive in one piece. For these, hashing in one call costs much less than a `Hash` object. */
  add(part: Buffer): void {
    if (this.#hash !== undefined) this.#hash.update(part);
    else if (this.#only === undefined) this.#only = part;
    else {
      this.#hash = createHash('sha256').update(this.#only).update(part);
      this.#only = undefined;
    }
  }

  /**
   * Returns the first 16 hexadecimal digits of SHA-256, or `undefined` if there was no body. Call it last: nothing can
   * be added afterwards.
   */
  hex(): string | undefined {
    if (this.#hash !== undefined) return this.#hash.digest('hex').slice(0, digestHexDigits);
    return this.#only === undefined ? undefined : hash('sha256', this.#only, 'hex').slice(0, digestHexDigits);
  }
}
