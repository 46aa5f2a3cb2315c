/**
 * Asks an emulator of SQS what its queues still hold. The traffic shows most of that. But a message also becomes
 * invisible if it is handed to a long poll whose caller has gone, and only SQS knows when one has become a dead letter.
 */
import type { FaultPlane, RequestView } from '../../../core/contracts/links.ts';
import { defined } from '../../../core/util/defined.ts';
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
  /** By id: the messages that were delivered and not deleted, the latest last. */
  readonly open: Map<string, { readonly table: string; readonly receipt: string; readonly deliveries: number }>;
}

const answerMs = 3000;

/** `addresses`: by node, a URL that leads past the proxies. */
export function sqsReader(
  plane: Pick<FaultPlane, 'addRule' | 'onTraffic'>,
  roleOf: (node: string) => string,
  addresses: ReadonlyMap<string, string>,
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
  plane.onTraffic(({ key, from, to, purpose, status, messages = [], receipts = [] }) => {
    const { open } = queues.get(key) ?? {};
    if (open === undefined || status !== 200 || (purpose !== 'delivery' && purpose !== 'ack')) return;
    for (const [at, message] of messages.entries()) {
      const [receipt, deliveries] = [receipts[at], (open.get(message)?.deliveries ?? 0) + 1];
      open.delete(message);
      if (receipt) open.set(message, { table: `${roleOf(to)}/unacknowledged-by-${roleOf(from)}`, receipt, deliveries });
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

  async function heldIn(queue: Queue): Promise<readonly Held[]> {
    const attributes = await call(queue, { Action: 'GetQueueAttributes', 'AttributeName.1': 'All' });
    const known = [...queue.open].map(([key, { table, deliveries }]) => ({ table, key, deliveries })).reverse();
    if (attributes === undefined) return known.map((one) => ({ ...one, due: 'later' }));
    const countOf = (name: string): number =>
      Number(new RegExp(`>ApproximateNumberOfMessages${name}</Name>\\s*<Value>(\\d+)`).exec(attributes)?.[1] ?? 0);
    const [visible, invisible] = [countOf(''), countOf('NotVisible')];
    const [, most] = /maxReceiveCount\D+(\d+)/.exec(attributes.replace(/&#\w+;/g, '')) ?? [];
    const table = `${roleOf(queue.node)}/${queue.url.split('/').at(-1)}`;
    // Those that it no longer counts are dead letters.
    const held = known.slice(0, visible + invisible).map((one, at): Held => {
      const deliveriesLeft = most === undefined ? undefined : Number(most) - one.deliveries;
      return { ...one, due: at < invisible ? 'later' : 'now', deliveriesLeft };
    });
    return [
      ...held,
      ...(invisible > known.length ? [{ table, key: 'invisible', due: 'later', isOfAny: true } as const] : []),
      ...(countOf('Delayed') > 0 ? [{ table, key: 'delayed', due: 'later', isDelay: true } as const] : []),
    ];
  }

  return {
    servers,
    // Its topics and its deliveries are read from the traffic, as those of any broker.
    read: () => Promise.resolve({ tables: [], unread: [] }),
    held: async () => (await Promise.all([...queues.values()].map(heldIn))).flat(),
    async age(rows) {
      const calls = [...queues.values()].flatMap((queue) =>
        rows.flatMap(({ key, isJob }) => {
          const ReceiptHandle = isJob && queue.open.get(key)?.receipt;
          const parameters = { Action: 'ChangeMessageVisibility', VisibilityTimeout: '0' };
          return ReceiptHandle ? [call(queue, { ...parameters, ReceiptHandle })] : [];
        }),
      );
      return (await Promise.all(calls)).filter((response) => response !== undefined).length;
    },
  };
}
