/**
 * The transactions of a channel after `tx.select`: each begins where the last one ended. Publishes and acks get no
 * response there, so only the commit has an effect.
 */
import type { ResponseSummary } from '../../messages/index.ts';
import type { Head } from './names.ts';

const namesMax = 8;

export class Transaction {
  readonly #nextName: () => string;
  #name: string | undefined;
  readonly #requests = new Set<string>();
  readonly #kinds = new Set<string>();
  #hasReturns = false;

  constructor(nextName: () => string) {
    this.#nextName = nextName;
  }

  add(request: Head): void {
    this.#name ??= this.#nextName();
    request.transaction = this.#name;
    this.#kinds.add(request.method);
    if (this.#requests.size < namesMax) this.#requests.add(request.name ?? request.method);
  }

  /** Completes the head of a commit or rollback, and returns what its success will mean. */
  end(request: Head, commits: boolean): ResponseSummary {
    if (this.#name === undefined) request.purpose = 'idle';
    else request.transaction = this.#name;
    const writes = commits && this.#name !== undefined;
    if (writes) {
      request.name = `commit(${[...this.#requests].join(', ')})`;
      request.otherKinds = [...this.#kinds];
    }
    // A commit of nothing is no read: its lost response must not count as one.
    if (commits) request.mayWrite = true;
    this.#name = undefined;
    this.#requests.clear();
    this.#kinds.clear();
    return { status: 200, effect: writes ? 'applied' : 'none' };
  }

  returned(): void {
    this.#hasReturns = true;
  }

  /** If the broker has returned messages, it may have kept none. */
  committed(answer: ResponseSummary): ResponseSummary {
    const hasReturns = this.#hasReturns;
    this.#hasReturns = false;
    return hasReturns ? { ...answer, effect: 'unknown' } : answer;
  }
}
