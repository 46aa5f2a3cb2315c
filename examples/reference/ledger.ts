/** Reads the final state of the reference pipeline, and finds unfinished work in it. */
import { isDeepStrictEqual } from 'node:util';
import type { LedgerOrder, LedgerPayment, LedgerStock, ReplicaCell } from '../../harness/api/exports/history.ts';
import type { Addresses, DeploymentOptions, Ledger } from '../../harness/api/exports/target.ts';
import { getJson } from './http.ts';

/** Names and addresses of the nodes of a role. */
export const nodesOfRole = (addresses: Addresses, role: string): readonly (readonly [string, string])[] =>
  [...addresses].filter(([name]) => name.startsWith(`${role}-`));

interface LedgerPage<Entry> {
  readonly entries: readonly Entry[];
  readonly next?: string;
}

const ledgerTimeoutMs = 15_000;

/** Reads a section page by page. Each page comes from the first order node that responds. */
async function readSection<Entry>(
  addresses: Addresses,
  section: string,
  signal: AbortSignal,
): Promise<readonly Entry[]> {
  const entries: Entry[] = [];
  let after: string | undefined;
  do {
    const page: LedgerPage<Entry> = await firstResponse(nodesOfRole(addresses, 'order'), (url) =>
      getJson<LedgerPage<Entry>>(
        `${url}/ledger/${section}${after === undefined ? '' : `?after=${encodeURIComponent(after)}`}`,
        signal,
        ledgerTimeoutMs,
      ),
    );
    entries.push(...page.entries);
    after = page.next;
  } while (after !== undefined);
  return entries;
}

async function firstResponse<T>(
  candidates: readonly (readonly [string, string])[],
  ask: (url: string) => Promise<T>,
): Promise<T> {
  const failures: string[] = [];
  for (const [, url] of candidates) {
    try {
      return await ask(url);
    } catch (error) {
      failures.push(String(error));
    }
  }
  throw new Error(`no node responded: ${failures.join('; ')}`);
}

/** An order as the pipeline lists it. `unpublished`: its events that are not in the log yet. */
type ListedOrder = Omit<LedgerOrder, 'ageMs'> & { readonly unpublished: number };

const openStatuses = new Set(['PENDING', 'RESERVED', 'REJECTING', 'CANCELLING']);

export async function unrest(addresses: Addresses, signal: AbortSignal): Promise<string | undefined> {
  const orders = await readSection<ListedOrder>(addresses, 'orders', signal);
  // Stock is needed only when no order is in progress.
  return pendingWorkIn(orders, []) ?? pendingWorkIn(orders, await readSection<LedgerStock>(addresses, 'stock', signal));
}

/** Describes unfinished work. With an empty `stock`, it looks only at the orders. */
function pendingWorkIn(
  orders: readonly Pick<ListedOrder, 'orderId' | 'status' | 'items' | 'unpublished'>[],
  stock: readonly LedgerStock[],
): string | undefined {
  const open = orders.filter((order) => openStatuses.has(order.status));
  if (open.length > 0) {
    const inStatus = [...openStatuses].map(
      (status) => `${open.filter((order) => order.status === status).length} ${status}`,
    );
    return `${open.length} orders in progress (${inStatus.join(', ')}), for example ${open[0]?.orderId}`;
  }
  const silent = orders.filter(({ unpublished }) => unpublished > 0);
  if (silent.length > 0)
    return `${silent.length} orders whose events are not published yet, for example ${silent[0]?.orderId}`;
  if (stock.length === 0) return undefined;
  const reserved = stock.filter((one) => one.reserved !== 0);
  if (reserved.length > 0) {
    const units = reserved.reduce((sum, one) => sum + one.reserved, 0);
    return `${units} units of ${reserved.length} SKUs reserved, for example of ${reserved[0]?.sku}`;
  }
  const oversold = stock.filter((one) => one.available < 0);
  if (oversold.length > 0)
    return `${oversold[0]?.sku} is oversold by ${-(oversold[0]?.available ?? 0)}, and orders are being cancelled for it`;
  const sold = stock.reduce((sum, one) => sum + one.sold, 0);
  const wanted = orders
    .filter((order) => order.status === 'CONFIRMED')
    .flatMap((order) => order.items)
    .reduce((sum, item) => sum + item.quantity, 0);
  return sold < wanted ? `${wanted - sold} confirmed units not sold yet` : undefined;
}

/** Leaves out replicas that don't respond. The data of the others is still useful evidence. */
async function readCells(
  addresses: Addresses,
  keys: readonly string[],
  signal: AbortSignal,
): Promise<readonly ReplicaCell[]> {
  const replicas = await Promise.allSettled(
    nodesOfRole(addresses, 'replica').map(([replica, url]) => readReplica(replica, url, keys, signal)),
  );
  return replicas.flatMap((cells) => (cells.status === 'fulfilled' ? cells.value : []));
}

async function readReplica(
  replica: string,
  url: string,
  keys: readonly string[],
  signal: AbortSignal,
): Promise<readonly ReplicaCell[]> {
  const cells: ReplicaCell[] = [];
  for (const key of keys) {
    const { ballot, envelope } = await getJson<{ ballot: ReplicaCell['version']; envelope: { value: unknown } | null }>(
      `${url}/replica/read/${encodeURIComponent(key)}`,
      signal,
    );
    cells.push({ replica, key, version: ballot, value: envelope?.value ?? null });
  }
  return cells;
}

/** The first part of a hybrid logical clock stamp is wall-clock time, 48 bits in hexadecimal. */
function ageOf(order: Pick<LedgerOrder, 'transitions'>): number {
  return Math.max(0, Date.now() - Number.parseInt(order.transitions.at(-1)?.hlc.slice(0, 12) ?? '', 16));
}

const consistentReadsMax = 10;

/**
 * Reads orders, payments, stock and events of one moment. A late request can change them between two reads: there would
 * be a payment for an order that is not in the list. So the orders are read again at the end, and everything is
 * repeated if they have changed. This is enough, because money and stock of an order change only between two of its
 * states.
 */
async function readSections(
  addresses: Addresses,
  signal: AbortSignal,
): Promise<
  Required<Pick<Ledger, 'payments' | 'stock' | 'events'>> & { readonly orders: readonly (LedgerOrder & ListedOrder)[] }
> {
  let orders = await readSection<ListedOrder>(addresses, 'orders', signal);
  for (let attempt = 0; attempt < consistentReadsMax; attempt += 1) {
    const payments = await readSection<LedgerPayment>(addresses, 'payments', signal);
    const stock = await readSection<LedgerStock>(addresses, 'stock', signal);
    const events = (await readSection<Ledger['events']>(addresses, 'events', signal)).flat();
    const again = await readSection<ListedOrder>(addresses, 'orders', signal);
    if (isDeepStrictEqual(orders, again))
      return { orders: orders.map((order) => ({ ...order, ageMs: ageOf(order) })), payments, stock, events };
    orders = again;
  }
  throw new Error(`the orders changed during each of ${consistentReadsMax} attempts to read the final state`);
}

export async function finalReads(
  addresses: Addresses,
  keys: readonly string[],
  options: DeploymentOptions,
  signal: AbortSignal,
): Promise<Ledger> {
  const sections = await readSections(addresses, signal);
  const pendingWork = pendingWorkIn(sections.orders, sections.stock);
  return {
    ...sections,
    ...(pendingWork === undefined ? {} : { unrest: pendingWork }),
    cells: await readCells(addresses, keys, signal),
    readQuorum: options.readQuorum,
  };
}
