/**
 * Requests that wait for a message on their reply subject. The server promises none: a service may be down or stay
 * silent, and the client then gives up without a word. So the oldest are given up here when there are too many.
 */
const awaitedMax = 20_000;

export interface Request {
  readonly id: number;
  readonly command: string;
  /** Another request waited on the same subject, so the response may be the other's. */
  isAmbiguous: boolean;
}

export class Awaited {
  readonly #bySubject = new Map<string, Request[]>();
  #count = 0;

  /** Returns the ids of the requests that are given up to make room. */
  add(subject: string, id: number, command: string): number[] | undefined {
    const givenUp = this.#count < awaitedMax ? undefined : this.#makeRoom();
    const waiting = this.#bySubject.get(subject);
    const request = { id, command, isAmbiguous: waiting !== undefined };
    this.#count += 1;
    if (waiting?.[0] === undefined) this.#bySubject.set(subject, [request]);
    else {
      waiting[0].isAmbiguous = true;
      waiting.push(request);
    }
    return givenUp;
  }

  take(subject: string): Request | undefined {
    const waiting = this.#bySubject.get(subject);
    if (waiting === undefined) return undefined;
    this.#count -= 1;
    if (waiting.length === 1) this.#bySubject.delete(subject);
    return waiting.shift();
  }

  giveUp(subject: string): number[] {
    const waiting = this.#bySubject.get(subject) ?? [];
    this.#bySubject.delete(subject);
    this.#count -= waiting.length;
    return waiting.map(({ id }) => id);
  }

  #makeRoom(): number[] {
    const givenUp: number[] = [];
    for (const subject of this.#bySubject.keys()) {
      if (this.#count <= awaitedMax * 0.9) break;
      givenUp.push(...this.giveUp(subject));
    }
    return givenUp;
  }
}
