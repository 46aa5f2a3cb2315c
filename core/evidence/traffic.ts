/**
 * `work`: what the caller is there for. `delivery`: a broker hands over messages. `ack`: a consumer has done with some.
 * `setup`: logins, declarations, preparations, the assets of a page. `idle`: heartbeats, and polls that found nothing.
 */
export type Purpose = 'work' | 'delivery' | 'ack' | 'setup' | 'idle';

/**
 * What the response says of a change. `applied` is the server's promise, as strong as `durability`. `pending`: it
 * happens only if its transaction commits. `unknown`: there was no response, or it doesn't say.
 */
export type Effect = 'none' | 'pending' | 'applied' | 'unknown';

/** What every protocol tells of a request in the same terms. */
export interface RequestFacts {
  /** Without values: `INSERT orders`, `COMMIT(UPDATE orders, INSERT outbox)`, `POST /orders/:id/cancel`. */
  readonly name?: string;
  /**
   * Of an operation of GraphQL or a server action: its name in HTTP. Of a script of Redis: its command and key.
   * Whatever aims by name takes both.
   */
  readonly alias?: string;
  /** A digest of the request without its values. It tells different statements with one name apart. */
  readonly shape?: string;
  readonly purpose?: Purpose;
  /** Only of a browser: it loads a page or sends a form, or a script of the page has sent it. */
  readonly loadedAs?: 'page' | 'data';
  readonly effect?: Effect;
  /** A query or a script has returned nothing: no rows, only nulls, or 0. A function may have written all the same. */
  readonly isEmpty?: true;
  /** As the caller asked for it: `w=1`, `acks=all`. */
  readonly durability?: string;
  /** The same for all requests of a transaction, its COMMIT included, and for no others of the run. */
  readonly transaction?: string;
  /** Ids that it carries, such as those in a path, or a message's. Absent if there are none. */
  readonly ids?: readonly string[];
  /** The messages that it delivers or acknowledges, each with the same text in every delivery and acknowledgement. */
  readonly messages?: readonly string[];
  /** Of a delivery by SQS: the receipt handle of each of its `messages`. */
  readonly receipts?: readonly string[];
  /** Of SQS: for how long each of its `messages` is invisible from now on, if the request says that. */
  readonly invisibleMs?: readonly number[];
  readonly redelivery?: Redelivery;
  /** Of an acknowledgement under JetStream's `ack_policy: all`: it covers its consumer's earlier messages too. */
  readonly isCumulative?: true;
}

/**
 * Those of `open` that a cumulative acknowledgement covers besides its own. Each is `stream/consumer/sequence@time`.
 */
export function earlierCoveredBy({ isCumulative, messages }: RequestFacts, open: Iterable<string>): readonly string[] {
  if (!isCumulative) return [];
  const [, consumer, last] = /^(.*\/)(\d+)@/.exec(messages?.[0] ?? '') ?? [];
  if (consumer === undefined) return [];
  return [...open].filter(
    (one) => one.startsWith(consumer) && Number.parseInt(one.slice(consumer.length), 10) < Number(last),
  );
}

/** When a broker hands over the messages of a request (again), unless a later request settles them. */
export interface Redelivery {
  /** From the end of the request. Absent: the proxies have not seen the settings that tell. */
  readonly inMs?: number;
  /** How many more deliveries the broker makes. Absent: it has no limit that is known. */
  readonly left?: number;
  /** They may as well have gone to a queue of dead letters. */
  readonly isUncertain?: true;
}

/**
 * What the body of a 2xx response says of an operation of GraphQL or a batch of tRPC, or where a browser's form leads.
 */
export interface GraphqlAnswer {
  /** `no answer`: errors without data. */
  readonly outcome: 'ok' | 'refused' | 'no answer';
  /** The types of the root fields, such as `Order`. Of a form: `redirect to /basket`, or `page "Thank you"`. */
  readonly result?: string;
  /** Of `no answer`: its first error, without the words that may be values. */
  readonly error?: string;
}

/** What an exploration compares of a customer's request and its response. Text that may be a secret is a digest. */
export interface Gist {
  /** Of the response to a write, unless its status is an error: such as `success=false` or `order.id=*`. */
  readonly fields?: readonly string[];
  /** The ids in the request's path, query and body. */
  readonly ids?: readonly string[];
  /** Its cookies and its authorization. */
  readonly logins?: readonly string[];
}

export interface PublishedMessage {
  /** Kafka's topic, the subject of NATS, the channel or stream of Redis, or `exchange/routing key` of AMQP. */
  readonly topic: string;
  readonly journeys?: readonly string[];
  /**
   * It stands for any number of messages, of any journeys, that the proxy could not read: a batch of Kafka that is
   * compressed with anything but gzip, or is longer than 1 MiB.
   */
  readonly isUnread?: true;
}

/**
 * One request that passed through a proxy, and its response. Each is a line of `traffic.jsonl`.
 * All times are nanoseconds since the run began, on the same clock as the history.
 */
export interface TrafficRecord extends RequestFacts {
  /** Position in the file, from 0 and without gaps. Requests are in the order in which they *ended*. */
  readonly id: number;
  /** `from->to`, for example `order-1->replica-2`. */
  readonly edge: string;
  readonly from: string;
  readonly to: string;
  readonly protocol?: string;
  /** The number of its connection in the run. */
  readonly connection?: number;
  readonly method: string;
  /** Path with query, as sent. In the file, its secrets are masked. */
  readonly path: string;
  /**
   * What the request means to the target. Its `classify` decides that, for example by the path: `replica-write`,
   * `replica-prepare`, `effect`, `withdrawal` (the shop takes back an order that it oversold), …
   */
  readonly kind?: string;
  /**
   * The object that the request reads or changes, as `classify` of the target returned it. For requests to replicas,
   * the key of a register.
   */
  readonly key?: string;
  /**
   * The logical step that the request carries out, for example `order-17 refund`. It is the same for all attempts of
   * one step, even if their idempotency keys differ. `classify` of the target returns it.
   */
  readonly step?: string;
  readonly idempotencyKey?: string;
  /** Fencing scope and token that travelled with the request. */
  readonly fenceScope?: string;
  readonly fencingToken?: number;
  /** The caller's number for this attempt: 1 for the first. */
  readonly attempt?: number;
  /**
   * How often the caller had already given up this operation and started it again. In each round, `attempt` begins at 1
   * again. So from round 1 on, even the first attempt is a retry.
   */
  readonly round?: number;
  /**
   * A digest of the request body (first 16 hex digits of SHA-256). It shows if a request was repeated with another
   * body.
   */
  readonly requestDigest?: string;
  /**
   * The same of a call by HTTP/2 that a fault has failed. A compressed one shows no id, so only this tells its tries.
   */
  readonly failedBodyDigest?: string;
  /** A digest of the response body, so that two responses can be compared. */
  readonly responseDigest?: string;
  /** Absent if the proxy received no complete response headers. */
  readonly status?: number;
  /** The `type` of a problem document in the response, without its prefix, when there was one. */
  readonly problem?: string;
  readonly answer?: GraphqlAnswer;
  /** Only of the requests that a command or a library sends as a customer. */
  readonly gist?: Gist;
  readonly requestBytes: number;
  readonly responseBytes: number;
  /** When the first byte of the request reached the proxy. */
  readonly receivedAt: number;
  /**
   * When the proxy had sent the complete request to the callee, or a delivery to the caller. Absent if it never did.
   */
  readonly forwardedAt?: number;
  /** When the last byte of the response reached the proxy. Absent if that never happened. */
  readonly respondedAt?: number;
  /** When the request ended, with or without a response. */
  readonly endedAt: number;
  /** How the request ended, as the proxy saw it. */
  readonly outcome: 'completed' | 'caller-closed' | 'callee-closed' | 'callee-refused' | 'dropped';
  /** What faults did to the request, for example `held` or `response-dropped`. Empty if no fault changed it. */
  readonly faults: readonly string[];
  /** The keys of all journeys whose ids are in the request, or in the messages that it fetched. Absent if none are. */
  readonly journeys?: readonly string[];
  /** The same for a store's response, if the request names no journey. Absent for a long list. */
  readonly returned?: readonly string[];
  /** The messages that it asks a broker to publish. Only in runs with journeys. */
  readonly published?: readonly PublishedMessage[];
}

/** It is a statement for a store, so its name has the tables or keys that it touches. */
export const isStatement = ({ protocol = '' }: Pick<TrafficRecord, 'protocol'>): boolean =>
  ['postgres', 'mysql', 'mongodb', 'redis'].includes(protocol);

/**
 * Kinds of requests that the checkers know. `classify` of a target may also return other kinds, so that faults can be
 * aimed at them.
 */
export const requestKinds = {
  /** The request has an effect in another service. */
  effect: 'effect',
  replicaWrite: 'replica-write',
  replicaPrepare: 'replica-prepare',
  replicaFence: 'replica-fence',
} as const;

/**
 * `TrafficRecord.faults` contains this label if a fault, and not the caller, sent the request: it is a copy of an
 * earlier one.
 */
export const copyLabel = 'copy';

/** Stands before it if the harness has sent that copy in the customer's name. */
export const retryLabel = 'retried';

/** Does this status say that the request was carried out? 202 doesn't: it says that it will be. */
export function saysDone(status: number | undefined): boolean {
  return status === 200 || status === 201 || status === 204;
}

/** The status of a request whose own sender has cancelled it, as by closing its channel. It may have taken effect. */
export const cancelledStatus = 499;

/** Only the receiver can refuse a request: not its sender, and not a fault that answers in its place. */
export const isRefusal = ({ status = 0, faults }: Pick<TrafficRecord, 'status' | 'faults'>): boolean =>
  status >= 400 && status !== cancelledStatus && !faults.includes('error-injected');

/** The `path` of an SQL statement has at most so many of its characters. */
export const recordedSqlLength = 200;
