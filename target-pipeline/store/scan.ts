/**
 * Lists the registers whose keys begin with a prefix. A scan merges the lists of a read quorum. Each value that was
 * chosen before the scan began is on at least one of these replicas, so no key is missed. If the replicas disagree
 * about a value, its register is read separately.
 */

import { defined } from '../runtime/defined.ts';
import type { ScanPage } from './protocol.ts';
import { gather, responsesOf } from './quorum.ts';
import type { Registers } from './registers.ts';
import { settledValue } from './settled.ts';

export interface ScanOptions {
  readonly prefix: string;
  /** Lists only keys after this one. */
  readonly after?: string;
  readonly openOnly: boolean;
  readonly limit: number;
  /** Deadline of the request to each replica, milliseconds. */
  readonly deadlineMs: number;
}

interface KeysPage {
  readonly keys: readonly string[];
  /** The `after` option of the next page; absent on the last page. */
  readonly next?: string;
}

/**
 * All keys, sorted; `undefined` if fewer than R replicas responded. Each comes with the value that one replica has,
 * which may be outdated, or may never be chosen.
 */
export async function scanAll(
  registers: Registers,
  options: Omit<ScanOptions, 'after'>,
): Promise<readonly { readonly key: string; readonly value: unknown }[] | undefined> {
  const found: { key: string; value: unknown }[] = [];
  let after: string | undefined;
  do {
    const pages = await scanReplicas(registers, { ...options, ...defined({ after }) });
    if (pages === undefined) return undefined;
    const values = new Map(pages.flatMap(({ cells }) => cells.map(({ key, envelope }) => [key, envelope?.value])));
    const { keys, next } = mergePages(pages);
    found.push(...keys.map((key) => ({ key, value: values.get(key) })));
    after = next;
  } while (after !== undefined);
  return found;
}

/**
 * One page of keys and their values, read linearizably; `undefined` if no quorum could be read. Keys without a value
 * are left out.
 */
export async function scanEntries(
  registers: Registers,
  options: ScanOptions,
): Promise<
  { readonly entries: readonly { readonly key: string; readonly value: unknown }[]; readonly next?: string } | undefined
> {
  const pages = await scanReplicas(registers, options);
  if (pages === undefined) return undefined;
  const { keys, next } = mergePages(pages);
  const byReplica = pages.map((page) => new Map(page.cells.map((cell) => [cell.key, cell])));
  const entries = await Promise.all(
    keys.map(async (key) => {
      const copies = byReplica.map((cells) => cells.get(key) ?? { ballot: null, envelope: null });
      const chosen = settledValue(copies, registers.quorum);
      if (chosen !== undefined) return { key, value: chosen.envelope?.value ?? null };
      const outcome = await registers.read(key, { deadlineMs: options.deadlineMs });
      return outcome.kind === 'done' ? { key, value: outcome.result } : undefined;
    }),
  );
  if (entries.includes(undefined)) return undefined;
  const present = entries.filter((entry) => entry !== undefined).filter((entry) => entry.value !== null);
  return next === undefined ? { entries: present } : { entries: present, next };
}

async function scanReplicas(
  registers: Registers,
  { deadlineMs, ...query }: ScanOptions,
): Promise<readonly ScanPage[] | undefined> {
  const { peers, quorum } = registers;
  const results = await gather(
    peers,
    (peer) => peer.scan(query, deadlineMs),
    (results) => responsesOf(results).length >= quorum.read,
  );
  const pages = responsesOf(results);
  return pages.length >= quorum.read ? pages : undefined;
}

/**
 * Merges the replicas' pages, up to the end of the page that ends first. The replica of that page may have more keys
 * after it, so the merged list could miss some there.
 */
function mergePages(pages: readonly ScanPage[]): KeysPage {
  const ends = pages.flatMap((page) => (page.next === undefined ? [] : [page.next])).sort();
  const end = ends[0];
  const keys = [...new Set(pages.flatMap((page) => page.cells.map((cell) => cell.key)))]
    .filter((key) => end === undefined || key <= end)
    .sort();
  return end === undefined ? { keys } : { keys, next: end };
}
