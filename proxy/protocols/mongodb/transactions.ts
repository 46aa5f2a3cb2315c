/** The transactions of a run. They belong to sessions, so each of their requests may use another connection. */
import type { Effect } from '../../../core/evidence/index.ts';
import { RecentMap } from '../../messages/recent-map.ts';

const namesMax = 10;

export class Transaction {
  /** The names of the writes that are pending. */
  readonly #pending = new Set<string>();
  /** Writes of which the server hasn't said that they changed nothing. */
  #possibleWrites = 0;
  readonly #isAllSeen: () => boolean;

  constructor(isAllSeen: () => boolean) {
    this.#isAllSeen = isAllSeen;
  }

  began(): void {
    this.#possibleWrites += 1;
  }

  ended(name: string, effect: Effect): void {
    if (effect === 'none') this.#possibleWrites -= 1;
    if (effect === 'pending' && this.#pending.size < namesMax) this.#pending.add(name);
  }

  get nameOfCommit(): string {
    return this.#pending.size === 0 ? 'commitTransaction' : `commitTransaction(${[...this.#pending].join(', ')})`;
  }

  /** Of a commit that has succeeded. */
  get effect(): Effect {
    if (this.#pending.size > 0) return 'applied';
    return this.#possibleWrites === 0 && this.#isAllSeen() ? 'none' : 'unknown';
  }
}

export class Transactions {
  readonly #byId = new RecentMap<string, Transaction>(10_000);
  #unread = 0;

  /** A write may have passed whose transaction can't be told. It may belong to any that is open. */
  missed(): void {
    this.#unread += 1;
  }

  of(id: string, isFirst: boolean): Transaction {
    const known = this.#byId.get(id);
    if (known !== undefined) return known;
    const unread = this.#unread;
    const transaction = new Transaction(() => isFirst && this.#unread === unread);
    this.#byId.set(id, transaction);
    return transaction;
  }
}

export const createTransactions = (): Transactions => new Transactions();
