/** A map of limited size. When it is full, it drops the entry that was set longest ago. */
export class Recent<Value> {
  readonly #byKey = new Map<string, Value>();
  readonly #sizeMax: number;

  constructor(sizeMax: number) {
    this.#sizeMax = sizeMax;
  }

  get(key: string): Value | undefined {
    return this.#byKey.get(key);
  }

  /** Returns the value and removes it. */
  take(key: string): Value | undefined {
    const value = this.#byKey.get(key);
    this.#byKey.delete(key);
    return value;
  }

  set(key: string, value: Value): void {
    this.#byKey.delete(key);
    this.#byKey.set(key, value);
    const oldest = this.#byKey.size > this.#sizeMax ? this.#byKey.keys().next().value : undefined;
    if (oldest !== undefined) this.#byKey.delete(oldest);
  }
}
