/** What holds on all connections of a run. A client talks to several brokers, and to each over several connections. */
import { RecentMap } from '../../messages/recent-map.ts';
import type { Topic } from './layouts.ts';

const entriesMax = 10_000;

export interface Transaction {
  readonly id: string;
  /** The names of its requests that are pending. */
  readonly pending: Set<string>;
  /** Its EndTxn has been seen. A second one is a retry, and any other request begins the next transaction. */
  isEnded: boolean;
}

/** How far a group has come in a partition. */
export interface Progress {
  /** The first offset that was delivered and not committed. */
  unacknowledged?: number;
  /** Absent while another commit may have happened. */
  committed?: number | undefined;
}

export class Cluster {
  readonly topicsById = new RecentMap<string, string>(entriesMax);
  /** Members that don't join and leave in the classic way, but with heartbeats (KIP-848). */
  readonly heartbeatingMembers = new RecentMap<string, true>(entriesMax);
  /** By client and topic. `null`: there are several. */
  readonly #groups = new RecentMap<string, string | null>(entriesMax);
  readonly #progress = new RecentMap<string, Progress>(entriesMax);
  readonly #transactions = new RecentMap<string, Transaction>(entriesMax);
  #transactionCount = 0;

  /** `undefined` for an id that no response to Metadata has explained. */
  nameOf({ name, topicId = '' }: Topic): string | undefined {
    return name ?? this.topicsById.get(topicId);
  }

  /** A Fetch doesn't name its group. But before it, the same client has asked for the group's offsets. */
  readsFor(client: string, topic: string, group: string): void {
    const key = `${client} ${topic}`;
    const known = this.#groups.get(key);
    this.#groups.set(key, known === undefined || known === group ? group : null);
  }

  groupOf(client: string, topic: string): string | undefined {
    return this.#groups.get(`${client} ${topic}`) ?? undefined;
  }

  /** `place` names a group and a partition. */
  progressAt(place: string): Progress {
    const progress = this.#progress.get(place) ?? {};
    this.#progress.set(place, progress);
    return progress;
  }

  transactionOf(producerId: number | undefined, epoch: number | undefined, isEnd = false): Transaction {
    const producer = `${producerId}:${epoch}`;
    let transaction = this.#transactions.get(producer);
    if (transaction === undefined || (transaction.isEnded && !isEnd)) {
      transaction = { id: `${producer}:${++this.#transactionCount}`, pending: new Set(), isEnded: false };
      this.#transactions.set(producer, transaction);
    }
    transaction.isEnded = isEnd;
    return transaction;
  }
}

export const createCluster = (): Cluster => new Cluster();
