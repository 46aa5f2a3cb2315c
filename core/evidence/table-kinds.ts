/**
 * A `topic` counts once however many messages it got, since brokers promise no more than at least once. Only `rows`,
 * a `call` of a stand-in, `mail`, an `object` of S3 and a `file` can be doubled or lost. A `cache` has keys that
 * expire after the horizon, and a `queue` a row for each waiting message.
 */
export type TableKind = 'rows' | 'call' | 'mail' | 'object' | 'file' | 'cache' | 'queue' | 'topic';
