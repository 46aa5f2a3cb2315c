/** The beginning of a message that a reader keeps back. It is copied once, however many chunks bring the rest. */
export class Remainder {
  #chunks: Buffer[] = [];
  #missingBytes = 0;

  get bytes(): Buffer {
    return Buffer.concat(this.#chunks);
  }

  /** Keeps these bytes until there are `neededBytes` in all. */
  keep(bytes: Buffer, neededBytes: number): void {
    this.#chunks = [bytes];
    this.#missingBytes = neededBytes - bytes.length;
  }

  clear(): void {
    this.#chunks = [];
  }

  /** Returns what was kept followed by `received`, and keeps it no longer. `undefined`: it is still too little. */
  add(received: Buffer): Buffer | undefined {
    if (this.#chunks.length === 0) return received;
    this.#chunks.push(received);
    this.#missingBytes -= received.length;
    return this.#missingBytes > 0 ? undefined : Buffer.concat(this.#chunks.splice(0));
  }
}
