/**
 * How much of what one side may send it has used up (RFC 9113, 5.2). There is a window for each stream, and one for
 * the connection.
 */
import { frameTypes } from './frames.ts';
import { frameOf, uint32 } from './own-frames.ts';

const nothing = Buffer.alloc(0);

export class Window {
  #usedBytes = 0;

  used(bytes: number): void {
    this.#usedBytes += bytes;
  }

  /** A caller may also allow more than was used, to make the window larger. */
  allowed(bytes: number): void {
    this.#usedBytes = Math.max(0, this.#usedBytes - bytes);
  }

  /** The frame that allows as much again as was used. Empty if nothing was: such a frame would be an error. */
  restore(stream: number): Buffer {
    if (this.#usedBytes === 0) return nothing;
    const frame = frameOf(frameTypes.windowUpdate, 0, stream, uint32(this.#usedBytes));
    this.#usedBytes = 0;
    return frame;
  }
}
