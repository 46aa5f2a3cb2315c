/** A queue of bytes that wait to be sent or read. It counts them, so that the proxy can limit how many wait. */
export class Backlog {
  #parts: Buffer[] = [];
  #bytes = 0;

  get bytes(): number {
    return this.#bytes;
  }

  push(part: Buffer): void {
    this.#parts.push(part);
    this.#bytes += part.length;
  }

  /** Removes and returns the piece that arrived first. */
  takeFirst(): Buffer {
    const part = this.#parts.shift() ?? Buffer.alloc(0);
    this.#bytes -= part.length;
    return part;
  }

  /** Removes and returns all bytes, in the pieces in which they arrived. */
  take(): readonly Buffer[] {
    const parts = this.#parts;
    this.#parts = [];
    this.#bytes = 0;
    return parts;
  }

  /** Removes and returns all bytes in one piece. Copies them only if there are several pieces. */
  takeJoined(): Buffer {
    const parts = this.take();
    return parts.length === 1 && parts[0] !== undefined ? parts[0] : Buffer.concat(parts);
  }
}
