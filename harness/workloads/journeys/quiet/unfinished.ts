/** Follows the work that spans several requests: transactions until their end, deliveries until their ack. */
import { earlierCoveredBy, type TrafficRecord } from '../../../../core/evidence/index.ts';

/** A consumer that has never acknowledged anything after this time has automatic acknowledgements. */
const firstAckNs = 2e9;
/** A record lists no more messages, so such an ack may cover others too. */
const listedMax = 100;
const endsTransaction = /^(?:commit|rollback|abort|end|exec$|discard)/i;

export class Unfinished {
  readonly #isConnected: (connection: number) => boolean;
  /** By connection. */
  readonly #transactions = new Map<number, TrafficRecord>();
  /** By message. */
  readonly #deliveries = new Map<string, TrafficRecord>();
  /** By link. Absent: not known yet. */
  readonly #acknowledges = new Map<string, boolean>();

  constructor(isConnected: (connection: number) => boolean) {
    this.#isConnected = isConnected;
  }

  add(record: TrafficRecord, isWork: boolean): void {
    const { edge, connection = 0, transaction, effect, purpose, messages = [], forwardedAt } = record;
    if (this.#transactions.get(connection)?.transaction !== transaction) this.#transactions.delete(connection);
    if (effect === 'pending' && isWork) this.#transactions.set(connection, record);
    else if (transaction !== undefined && (effect === 'applied' || endsTransaction.test(record.method)))
      deleteWhere(this.#transactions, (open) => open.transaction === transaction);

    if (purpose === 'ack') this.#acknowledges.set(edge, true);
    if (purpose === 'delivery') {
      if (isWork && this.#acknowledges.get(edge) !== false)
        for (const one of messages) this.#deliveries.set(one, record);
    } else if (forwardedAt !== undefined && purpose !== 'idle' && (record.status ?? 0) < 400) {
      for (const message of [...messages, ...earlierCoveredBy(record, this.#deliveries.keys())])
        this.#deliveries.delete(message);
      if (messages.length >= listedMax) deleteWhere(this.#deliveries, (delivery) => delivery.edge === edge);
    }
  }

  /** Describes one. What is older than `patienceNs` is given up. */
  first(now: number, patienceNs: number): string | undefined {
    const isOld = ({ endedAt }: TrafficRecord): boolean => now - endedAt > patienceNs;
    deleteWhere(this.#transactions, (open) => isOld(open) || !this.#isConnected(open.connection ?? 0));
    deleteWhere(this.#deliveries, (delivery) => {
      const { edge, endedAt, connection = 0 } = delivery;
      if (!this.#acknowledges.has(edge) && now - endedAt > firstAckNs && this.#isConnected(connection))
        this.#acknowledges.set(edge, false);
      return isOld(delivery) || this.#acknowledges.get(edge) === false;
    });
    for (const { from, to } of this.#transactions.values()) return `${from} has a transaction open at ${to}`;
    for (const { from, name } of this.#deliveries.values()) return `${from} has not acknowledged ${name}`;
    return undefined;
  }
}

function deleteWhere<Key>(records: Map<Key, TrafficRecord>, isOver: (record: TrafficRecord) => boolean): void {
  for (const [key, record] of records) if (isOver(record)) records.delete(key);
}
