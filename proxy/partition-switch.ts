/**
 * Cuts one direction of a link. While it is shut nothing passes: no bytes, no new connection, and no sign that a
 * connection ended. What waits arrives late and in order, as on a network that was cut and healed.
 */
export class PartitionSwitch {
  #waiting: (() => void)[] = [];
  #cuts = 0;
  #hasHeldBytes = false;

  get isShut(): boolean {
    return this.#cuts > 0;
  }

  get isHolding(): boolean {
    return this.#waiting.length > 0;
  }

  /** Have bytes ever waited here, and not just the start or the end of a connection? */
  get hasHeldBytes(): boolean {
    return this.#hasHeldBytes;
  }

  /** Like `pass`, for bytes that were read while the partition switch is shut. */
  hold(arrive: () => void): void {
    this.#hasHeldBytes = true;
    this.pass(arrive);
  }

  /** Calls `arrive` at once, or when the partition switch is open again and everything before it has arrived. */
  pass(arrive: () => void): void {
    if (this.isShut) this.#waiting.push(arrive);
    else arrive();
  }

  /** Returns a function that ends this cut. The partition switch opens when no cut is left. */
  shut(): () => void {
    this.#cuts += 1;
    let hasEnded = false;
    return () => {
      if (hasEnded) return;
      hasEnded = true;
      this.#cuts -= 1;
      const waiting = this.#waiting;
      this.#waiting = [];
      for (const arrive of waiting) this.pass(arrive);
    };
  }
}
