/**
 * Keeps count of what one operation sent that may have taken effect. With it, a client that knows its protocol can tell
 * whether an error proves that nothing of the operation happened.
 */

export class Effects {
  #possible = 0;
  #isOver = false;
  /** Errors of code that isn't the client's prove nothing: it may have called another system. */
  readonly #errors = new WeakSet();

  /** Sends something that may take effect. `excludes` tells whether its error proves that it did not. */
  async possible<Result>(
    send: () => Promise<Result>,
    excludes: (error: unknown) => boolean | Promise<boolean>,
  ): Promise<Result> {
    this.#mustBeOpen();
    this.#possible += 1;
    try {
      return await send();
    } catch (error) {
      if (await excludes(error)) this.#possible -= 1;
      throw this.#known(error);
    }
  }

  /** Sends something that can't take effect by itself, such as a statement inside of a transaction. */
  async none<Result>(send: () => Promise<Result>): Promise<Result> {
    this.#mustBeOpen();
    try {
      return await send();
    } catch (error) {
      throw this.#known(error);
    }
  }

  /**
   * Does this error of the operation prove that nothing happened? If so, nothing can happen any more: whatever it tries
   * to send later is refused.
   */
  areExcludedBy(error: unknown): boolean {
    if (this.#possible > 0 || typeof error !== 'object' || error === null || !this.#errors.has(error)) return false;
    this.#isOver = true;
    return true;
  }

  #mustBeOpen(): void {
    if (this.#isOver) throw new Error('the operation has failed already, so it can send nothing more');
  }

  #known(error: unknown): unknown {
    if (typeof error === 'object' && error !== null) this.#errors.add(error);
    return error;
  }
}
