/**
 * Asks an emulator of SQS what its queues still hold. The traffic shows most of that. But a message also becomes
 * invisible if it is handed to a long poll whose caller has gone, and only SQS knows when one has become a dead letter.
 */
import type { FaultPlane, RequestView } from '../../../core/contracts/links.ts';
import { defined } from '../../../core/util/defined.ts';
import { nsOf } from '../../../core/util/nanoseconds.ts';
import type { Held, StoreReader } from './state.ts';

export interface SqsReader extends StoreReader {
  /** The roles from which a service has asked for messages. */
  readonly servers: ReadonlySet<string>;
}

interface Queue {
  readonly node: string;
  readonly url: string;
  /** Those of a consumer. An emulator takes its account and region from them, and checks no signature. */
  readonly headers: Readonly<Record<string, string>>;
  /** By id: the messages that were delivered and not deleted. */
  readonly open: Map<string, Open>;
}

interface Open {
  readonly table: string;
  readonly receipt: string;
  readonly deliveries: number;
  /** When its visibility timeout began. */
  readonly since: number;
  /** `undefined`: it has the timeout of its queue. */
  readonly invisibleMs: number | undefined;
}

const answerMs = 3000;

/** `addresses`: by node, a URL that leads past the proxies. */
export function sqsReader(
  plane: Pick<FaultPlane, 'addRule' | 'onTraffic'>,
  roleOf: (node: string) => string,
  addresses: ReadonlyMap<string, string>,
  now: () => number,
): SqsReader {
  const queues = new Map<string | undefined, Queue>();
  const servers = new Set<string>();
  function note({ protocol, isPoll, edge: { to: node }, key: url, headers }: RequestView): undefined {
    if (protocol !== 'http1' || !isPoll || url === undefined || queues.has(url) || !addresses.has(node)) return;
    const login = defined({ authorization: headers['authorization'], 'x-amz-date': headers['x-amz-date'] });
    queues.set(url, { node, url, headers: login, open: new Map() });
    servers.add(roleOf(node));
  }
  plane.addRule({ id: 'sqs', read: note, decide: () => undefined, decideAtResponse: note });
  plane.onTraffic(({ key, from, to, purpose, status, messages = [], receipts = [], invisibleMs = [], endedAt }) => {
    const { open } = queues.get(key) ?? {};
    if (open === undefined || status !== 200) return;
    for (const [at, message] of messages.entries()) {
      const [earlier, receipt] = [open.get(message), receipts[at]];
      const timeout = { since: endedAt, invisibleMs: invisibleMs[at] };
      const table = `${roleOf(to)}/unacknowledged-by-${roleOf(from)}`;
      if (purpose === 'ack') open.delete(message);
      else if (receipt) open.set(message, { table, receipt, deliveries: (earlier?.deliveries ?? 0) + 1, ...timeout });
      else if (earlier) open.set(message, { ...earlier, ...timeout });
    }
  });

  /** In the query protocol, which all emulators speak. `undefined`: it has failed. */
  async function call({ node, url, headers }: Queue, parameters: Record<string, string>): Promise<string | undefined> {
    const body = new URLSearchParams({ ...parameters, QueueUrl: url, Version: '2012-11-05' });
    const request = { method: 'POST', headers, body, signal: AbortSignal.timeout(answerMs) };
    return fetch(new URL('/', addresses.get(node)), request)
      .then((response) => response.text().then((text) => (response.ok ? text : undefined)))
      .catch(() => undefined);
  }

  /** SQS only counts its messages. Which of them are invisible, or dead letters, follows from their timeouts. */
  async function heldIn(queue: Queue): Promise<readonly Held[]> {
    const askedAt = now();
    const attributes = await call(queue, { Action: 'GetQueueAttributes', 'AttributeName.1': 'All' });
    if (attributes === undefined)
      return [...queue.open].map(([key, { table, deliveries }]) => ({ table, key, deliveries, due: 'later' }));
    const numberOf = (name: string): number =>
      Number(new RegExp(`>${name}</Name>\\s*<Value>(\\d+)`).exec(attributes)?.[1] ?? 0);
    const countOf = (name: string): number => numberOf(`ApproximateNumberOfMessages${name}`);
    const [visible, invisible, usualMs] = [countOf(''), countOf('NotVisible'), numberOf('VisibilityTimeout') * 1000];
    const [, most] = /maxReceiveCount\D+(\d+)/.exec(attributes.replace(/&#\w+;/g, '')) ?? [];
    const known = [...queue.open].map(([key, { table, deliveries, since, invisibleMs = usualMs }]) => {
      const deliveriesLeft = most === undefined ? undefined : Number(most) - deliveries;
      const leftNs = since + nsOf(invisibleMs) - askedAt;
      const mayBeDead = leftNs <= 0 && deliveriesLeft !== undefined && deliveriesLeft <= 0;
      return { held: { table, key, deliveries, deliveriesLeft }, leftNs, mayBeDead };
    });
    // Those that it no longer counts are dead letters.
    const alive = known
      .toSorted((a, b) => Number(a.mayBeDead) - Number(b.mayBeDead) || b.leftNs - a.leftNs)
      .slice(0, visible + invisible);
    // If more are invisible than their timeouts explain, any of the others may be among them.
    const isUnsure = invisible > alive.filter(({ leftNs }) => leftNs > 0).length;
    const table = `${roleOf(queue.node)}/${queue.url.split('/').at(-1)}`;
    return [
      ...alive.map(({ held }, at): Held => ({ ...held, due: isUnsure || at < invisible ? 'later' : 'now' })),
      ...(invisible > known.length ? [{ table, key: 'invisible', due: 'later', isOfAny: true } as const] : []),
      ...(countOf('Delayed') > 0 ? [{ table, key: 'delayed', due: 'later', isDelay: true } as const] : []),
    ];
  }

  async function makeDue(queue: Queue, key: string): Promise<boolean> {
    const message = queue.open.get(key);
    if (message === undefined) return false;
    const parameters = { Action: 'ChangeMessageVisibility', VisibilityTimeout: '0', ReceiptHandle: message.receipt };
    if ((await call(queue, parameters)) === undefined) return false;
    // A waiting poll may have got it meanwhile.
    if (queue.open.get(key) === message) queue.open.set(key, { ...message, since: now(), invisibleMs: 0 });
    return true;
  }

  return {
    servers,
    // Its topics and its deliveries are read from the traffic, as those of any broker.
    read: () => Promise.resolve({ tables: [], unread: [] }),
    held: async () => (await Promise.all([...queues.values()].map(heldIn))).flat(),
    async age(rows) {
      const calls = [...queues.values()].flatMap((queue) =>
        rows.flatMap(({ key, isJob }) => (isJob ? makeDue(queue, key) : [])),
      );
      return (await Promise.all(calls)).filter(Boolean).length;
    },
  };
}
