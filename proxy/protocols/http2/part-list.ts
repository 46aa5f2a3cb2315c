import type { Part } from '../../messages/index.ts';
import type { Meaning } from './streams.ts';

/**
 * Divides bytes into parts, without copying them. Small frames of one request become one part, so that few writes are
 * needed.
 */
export class PartList {
  readonly parts: Part[] = [];
  readonly #bytes: Buffer;
  #start = 0;
  /** The index of the first byte that is in no part yet. */
  end = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  /** The bytes up to this index mean this. */
  add(end: number, meaning: Meaning): void {
    const last = this.parts.at(-1);
    const continues =
      last !== undefined &&
      last.id === meaning.id &&
      last.isUpkeep === meaning.isUpkeep &&
      meaning.isOpaque === undefined;
    if (continues) this.parts.pop();
    else this.#start = this.end;
    this.end = end;
    this.parts.push({ ...(continues ? last : {}), ...meaning, bytes: this.#bytes.subarray(this.#start, end) });
  }
}
