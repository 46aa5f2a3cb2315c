/** Tells databases and brokers from services. */

/** etcd, MySQL, NATS, PostgreSQL, AMQP, Redis, Kafka, memcached, MongoDB. */
export const portsOfStores: ReadonlySet<number> = new Set([2379, 3306, 4222, 5432, 5672, 6379, 9092, 11_211, 27_017]);

/** Services speak these too. */
const generalProtocols: ReadonlySet<string> = new Set(['http1', 'http2', 'tcp', 'bytes']);

export const isStoreProtocol = (protocol: string | undefined): boolean =>
  protocol !== undefined && !generalProtocols.has(protocol);
