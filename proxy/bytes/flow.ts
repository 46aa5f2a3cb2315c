/** One direction of one connection. A cut of the link stops it, and a fault can end it in the middle of a message. */
import type { PartitionSwitch } from '../partition-switch.ts';

interface Limit {
  bytesLeft: number;
  readonly reached: () => void;
}

export class Flow {
  readonly #partitionSwitch: PartitionSwitch;
  #limit: Limit | undefined;

  constructor(partitionSwitch: PartitionSwitch) {
    this.#partitionSwitch = partitionSwitch;
  }

  get isShut(): boolean {
    return this.#partitionSwitch.isShut;
  }

  /** No fault stops or counts the bytes. */
  get isFree(): boolean {
    return this.#limit === undefined && !this.#partitionSwitch.isShut;
  }

  /** See `PartitionSwitch`. */
  pass(arrive: () => void): void {
    this.#partitionSwitch.pass(arrive);
  }

  /** See `PartitionSwitch`. */
  hold(arrive: () => void): void {
    this.#partitionSwitch.hold(arrive);
  }

  /** Calls `reached` once, just after so many more bytes have passed. Returns a function that lifts the limit. */
  limit(bytes: number, reached: () => void): () => void {
    const limit = { bytesLeft: bytes, reached };
    this.#limit = limit;
    return () => {
      if (this.#limit === limit) this.#limit = undefined;
    };
  }

  deliver(bytes: Buffer, read: (bytes: Buffer) => void): void {
    const limit = this.#limit;
    if (limit === undefined || bytes.length < limit.bytesLeft) {
      if (limit !== undefined) limit.bytesLeft -= bytes.length;
      read(bytes);
      return;
    }
    this.#limit = undefined;
    read(bytes.subarray(0, limit.bytesLeft));
    limit.reached();
    // The connection knows that these get lost. It still reads them, so that the record shows what the sender sent.
    if (bytes.length > limit.bytesLeft) read(bytes.subarray(limit.bytesLeft));
  }

  /** The same direction of another connection on this link. */
  another(): Flow {
    return new Flow(this.#partitionSwitch);
  }
}
