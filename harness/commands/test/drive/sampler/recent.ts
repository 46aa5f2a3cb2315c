const sizeMax = 20_000;

/** A map that forgets its oldest entries, since a load may last for hours. */
export class Recent<Value> {
  readonly #values = new Map<string, Value>();

  get isEmpty(): boolean {
    return this.#values.size === 0;
  }

  set(key: string, value: Value): void {
    this.#values.set(key, value);
    if (this.#values.size > sizeMax) this.#values.delete(this.#values.keys().next().value ?? '');
  }

  /** Also removes it. */
  take(key: string): Value | undefined {
    const value = this.#values.get(key);
    this.#values.delete(key);
    return value;
  }
}
