/**
 * The harness reads from the system itself, for checks. That can make a service write, to a session or a log of
 * requests. Such a write is an *echo*, and no progress of any customer.
 */

/** A change that comes so soon after a read is learned as its echo. Later on, a busy machine may delay that. */
const echoNs = { learned: 500e6, known: 1500e6 };

interface Time {
  /** Nanoseconds. */
  readonly now: () => number;
  readonly sleep: (ms: number) => Promise<void>;
}

export class OwnReads {
  readonly #time: Time;
  /** By `Background.keyOf`: the longest delay of that echo. */
  readonly #echoes = new Map<string, number>();
  #learnsEchoes = false;
  #open = 0;
  #lastEndedAt: number | undefined;
  #changes = 0;

  constructor(time: Time) {
    this.#time = time;
  }

  get areUnderWay(): boolean {
    return this.#open > 0;
  }

  get haveHappened(): boolean {
    return this.#lastEndedAt !== undefined;
  }

  /** How many requests have changed something during a read, and were no known echo. */
  get changes(): number {
    return this.#changes;
  }

  async during<Result>(read: () => Promise<Result>): Promise<Result> {
    this.#open += 1;
    return read().finally(() => {
      this.#open -= 1;
      this.#lastEndedAt = this.#time.now();
    });
  }

  /**
   * `read` must do nothing but read in a calm system, and wait. The changes that follow its reads are echoes from then
   * on. Otherwise a check that is asked again and again would keep the horizon from ever ending.
   */
  async learnEchoes(read: () => Promise<unknown>): Promise<void> {
    this.#learnsEchoes = true;
    await read().finally(() => {
      this.#learnsEchoes = false;
    });
  }

  /** Waits for the echoes of the last read: twice as long as they took while they were learned. */
  async outlastEchoes(): Promise<void> {
    const { now, sleep } = this.#time;
    const leftNs = (this.#lastEndedAt ?? 0) + 2 * Math.max(0, ...this.#echoes.values()) - now();
    if (leftNs > 0) await sleep(leftNs / 1e6);
  }

  /** What changes after a customer's request is that customer's work, however recent the last read is. */
  noteCustomer(): void {
    if (this.haveHappened) this.#lastEndedAt = Number.NEGATIVE_INFINITY;
  }

  /** Takes a request that has changed something. Returns whether that is a known echo. */
  noteChange(key: string, endedAt: number): boolean {
    if (!this.haveHappened && !this.areUnderWay) return false;
    const delayNs = this.areUnderWay ? 0 : endedAt - (this.#lastEndedAt ?? 0);
    if (this.#learnsEchoes && delayNs < echoNs.learned)
      this.#echoes.set(key, Math.max(delayNs, this.#echoes.get(key) ?? 0));
    const isEcho = !this.#learnsEchoes && delayNs < echoNs.known && this.#echoes.has(key);
    if (this.areUnderWay && !isEcho) this.#changes += 1;
    return isEcho;
  }
}
