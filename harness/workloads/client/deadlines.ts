/** One timer for many deadlines of the same length. A timer for each operation would cost more than its bookkeeping. */
export class Deadlines<Item> {
  readonly #lengthMs: number;
  readonly #onDue: (item: Item) => void;
  /** When each is due, the earliest first, because all have the same length. */
  readonly #dueAt = new Map<Item, number>();
  #timer: NodeJS.Timeout | undefined;

  constructor(lengthMs: number, onDue: (item: Item) => void) {
    this.#lengthMs = lengthMs;
    this.#onDue = onDue;
  }

  begin(item: Item): void {
    this.#dueAt.set(item, performance.now() + this.#lengthMs);
    this.#timer ??= setTimeout(() => this.#pass(), this.#lengthMs);
  }

  end(item: Item): void {
    this.#dueAt.delete(item);
  }

  clear(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#dueAt.clear();
  }

  #pass(): void {
    this.#timer = undefined;
    const now = performance.now();
    for (const [item, dueAt] of this.#dueAt) {
      if (dueAt > now) {
        this.#timer = setTimeout(() => this.#pass(), Math.ceil(dueAt - now));
        return;
      }
      this.#dueAt.delete(item);
      this.#onDue(item);
    }
  }
}
