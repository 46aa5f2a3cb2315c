/** The timers of one owner, which clears all of them when it closes. */
export class Timers {
  readonly #pending = new Set<NodeJS.Timeout>();

  after(milliseconds: number, then: () => void): void {
    const timer = setTimeout(() => {
      this.#pending.delete(timer);
      then();
    }, milliseconds);
    this.#pending.add(timer);
  }

  /**
   * If the timers are cleared first, the promise never settles. That is intended: the owner is closed, so nothing must
   * continue.
   */
  wait(milliseconds: number): Promise<void> {
    return new Promise((resolve) => this.after(milliseconds, resolve));
  }

  clear(): void {
    for (const timer of this.#pending) clearTimeout(timer);
    this.#pending.clear();
  }
}
