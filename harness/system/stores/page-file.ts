/**
 * Keeps the pages of a large table out of memory, in a temporary file. It is unlinked at once, because it has the
 * user's data unmasked: so it is gone however the process ends.
 */
import { hash, randomUUID } from 'node:crypto';
import { closeSync, openSync, readSync, unlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

export interface FiledPage {
  readonly file: PageFile;
  readonly offset: number;
  readonly bytes: number;
  /** Two copies of a table are compared without reading their equal pages. */
  readonly digest: string;
}

/** Any snapshot may still need the file, and snapshots have no `close`. */
const unreachable = new FinalizationRegistry(closeSync);

export class PageFile {
  readonly #descriptor: number;
  #bytes = 0;

  constructor() {
    const name = path.join(tmpdir(), `seamproof-rows-${randomUUID()}`);
    this.#descriptor = openSync(name, 'ax+', 0o600);
    unlinkSync(name);
    unreachable.register(this, this.#descriptor);
  }

  append(text: string): FiledPage {
    writeFileSync(this.#descriptor, text);
    const [offset, bytes] = [this.#bytes, Buffer.byteLength(text)];
    this.#bytes += bytes;
    return { file: this, offset, bytes, digest: hash('sha1', text, 'base64') };
  }

  read({ offset, bytes }: FiledPage): string {
    const content = Buffer.allocUnsafe(bytes);
    if (readSync(this.#descriptor, content, 0, bytes, offset) < bytes) throw new Error('a copy of rows is cut short');
    return content.toString();
  }
}
