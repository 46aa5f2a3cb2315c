/**
 * The stock as one inventory node knows it, stored on the node's own disk. The node responds at once from its own data,
 * and gets the changes of the other nodes later (`exchange.ts`).
 *
 * The node refuses a deposed leader only if it has seen a higher fencing token, and it may not have seen the newest one
 * yet. But a request of a deposed leader that gets through can't undo the new leader's work, because a release wins
 * over a reserve in any order.
 */

import type { Term } from '../../../coordination/index.ts';
import type { Runtime } from '../../../runtime/port.ts';
import { AppendRefusedError, type Fence, openWriteAheadLog, type WriteAheadLog } from '../../../store/index.ts';
import { ProblemError } from '../../http.ts';
import type { BookAnswer, ReleaseCall, ReserveCall, Sale, StockBook } from '../stock-book.ts';
import { type Counters, countersOf, type Entries, type Entry, isSame, join } from './convergent-stock.ts';

/**
 * Changes that one node sends to another. The next request continues at the position `next`. That position is valid
 * until the sender restarts, which changes its `incarnation`.
 */
export interface StockChanges {
  readonly incarnation: string;
  readonly next: number;
  readonly more: boolean;
  readonly entries: readonly (readonly [sku: string, orderId: string, entry: Entry])[];
}

export interface EventualBookOptions {
  readonly node: string;
  readonly directory: string;
  /** Units of each SKU before the first order. */
  readonly catalogue: ReadonlyMap<string, number>;
  readonly compactBytesMin: number;
}

type LogRecord =
  | { readonly sku: string; readonly orderId: string; readonly entry: Entry }
  | { readonly scope: string; readonly token: number };

interface Change {
  readonly sequence: number;
  readonly sku: string;
  readonly orderId: string;
}

const changesPerPage = 2000;
/** The log is compacted again when it is this many times as large as after the last compaction. */
const compactRatio = 2;
/** Pause before each attempt to reopen the log after the disk was full. */
const reopenPauseMs = 250;
const none: Entries = new Map();

export class EventualBook implements StockBook {
  readonly #runtime: Runtime;
  readonly #options: EventualBookOptions;
  #log: WriteAheadLog;
  readonly #incarnation: string;
  readonly #entries = new Map<string, Map<string, Entry>>();
  readonly #tokens = new Map<string, number>();
  /** All changes, oldest first. An entry's older changes are removed when there are too many. */
  #changes: Change[] = [];
  /** Sequence number of the latest change of each entry, by SKU and order id. */
  readonly #latestChange = new Map<string, Map<string, number>>();
  #sequence = 0;
  #entryCount = 0;
  #compacting = false;
  /** Size of the log after its last compaction. It is 0 after a start, so a large log is then compacted at once. */
  #compactedBytes = 0;
  readonly #closed = new AbortController();
  /** Set while the log is being reopened. */
  #reopening: Promise<void> | undefined;
  /** The highest number of oversold units since this node started, by SKU. */
  readonly #oversold = new Map<string, number>();

  private constructor(runtime: Runtime, options: EventualBookOptions, log: WriteAheadLog) {
    this.#runtime = runtime;
    this.#options = options;
    this.#log = log;
    this.#incarnation = runtime.random.id();
    const oversold = runtime.metrics.gauge('stock_oversold_units', 'Oversold units, as far as this node knows.');
    runtime.metrics.beforeExpose(() =>
      oversold.set([...this.#entries.keys()].reduce((sum, sku) => sum + Math.max(0, -this.counters(sku).available), 0)),
    );
  }

  static async open(runtime: Runtime, options: EventualBookOptions): Promise<EventualBook> {
    const { log, records } = await openWriteAheadLog(runtime, options.directory);
    const book = new EventualBook(runtime, options, log);
    for (const text of records) {
      const record = JSON.parse(text) as LogRecord;
      if ('token' in record)
        book.#tokens.set(record.scope, Math.max(record.token, book.#tokens.get(record.scope) ?? 0));
      else book.#join(record.sku, record.orderId, record.entry);
    }
    return book;
  }

  async reserve({ sku, request: { orderId, quantity, hlc } }: ReserveCall, fence: Fence): Promise<BookAnswer> {
    this.#checkFence(fence, sku);
    const known = this.#entries.get(sku)?.get(orderId);
    if (known?.answered !== undefined) {
      if (known.quantity !== quantity) return { kind: 'mismatch' };
      await this.#allWritten();
      return { kind: 'duplicate', answer: known.answered };
    }
    // The release arrived before this reserve, and forbids it.
    if (known?.state === 'released') {
      await this.#allWritten();
      return { kind: 'duplicate', answer: { outcome: 'released', hlc: known.hlc } };
    }
    const enough = this.counters(sku).available >= quantity;
    const answer = { outcome: enough ? 'reserved' : 'insufficient', hlc } as const;
    await this.#write(sku, orderId, { quantity, state: enough ? 'reserved' : 'refused', hlc, answered: answer });
    return { kind: 'apply', answer };
  }

  async release({ sku, request: { orderId, hlc, key, fingerprint } }: ReleaseCall, fence: Fence): Promise<BookAnswer> {
    this.#checkFence(fence, sku);
    const known = this.#entries.get(sku)?.get(orderId);
    if (known?.state === 'released') {
      if (known.releasedBy?.key === key && known.releasedBy.fingerprint !== fingerprint) return { kind: 'mismatch' };
      await this.#allWritten();
      return { kind: 'duplicate', answer: { outcome: 'released', hlc: known.hlc } };
    }
    await this.#write(sku, orderId, {
      quantity: known?.quantity ?? 0,
      state: 'released',
      hlc,
      releasedBy: { key, fingerprint },
    });
    return { kind: 'apply', answer: { outcome: 'released', hlc } };
  }

  /**
   * Sells the units of a confirmed order, even if another node made the reservation and this node doesn't know of it
   * yet.
   */
  async sell(sales: readonly Sale[], _term: Term, hlc: string): Promise<boolean> {
    await Promise.all(
      sales.map(({ sku, orderId, quantity }) => this.#write(sku, orderId, { quantity, state: 'committed', hlc })),
    );
    return true;
  }

  /** Joins the changes of another node. Resolves once they are durable here. */
  async receive({ entries }: StockChanges): Promise<void> {
    await Promise.all(entries.map(([sku, orderId, entry]) => this.#write(sku, orderId, entry)));
  }

  /**
   * Returns the changes after position `after`, or all changes if this node has restarted since it gave that position.
   */
  changesAfter(incarnation: string | undefined, after: number): StockChanges {
    const from = incarnation === this.#incarnation ? this.#firstAfter(after) : 0;
    const page = this.#changes.slice(from, from + changesPerPage);
    return {
      incarnation: this.#incarnation,
      next: page.at(-1)?.sequence ?? this.#sequence,
      more: from + changesPerPage < this.#changes.length,
      entries: page.flatMap(({ sequence, sku, orderId }) => {
        const entry = this.#entries.get(sku)?.get(orderId);
        // If the entry changed again, only its latest change is sent.
        return entry === undefined || this.#latestChange.get(sku)?.get(orderId) !== sequence
          ? []
          : [[sku, orderId, entry] as const];
      }),
    };
  }

  counters(sku: string): Counters {
    return countersOf(this.#options.catalogue.get(sku) ?? 0, this.entries(sku));
  }

  entries(sku: string): Entries {
    return this.#entries.get(sku) ?? none;
  }

  skus(): readonly string[] {
    return [...this.#entries.keys()];
  }

  oversoldUnits(sku: string): number {
    return this.#oversold.get(sku) ?? 0;
  }

  async close(): Promise<void> {
    this.#closed.abort();
    await this.#reopening;
    await this.#log.close();
  }

  #checkFence({ scope, token }: Fence, sku: string): void {
    const highest = this.#tokens.get(scope) ?? 0;
    if (token < highest) {
      this.#runtime.log.warn('stock.fenced', { scope, sku, token, highest });
      throw new ProblemError({
        code: 'fenced',
        status: 412,
        detail: `A higher fencing token, ${highest}, is in force.`,
        extra: { highest },
      });
    }
    if (token === highest) return;
    this.#tokens.set(scope, token);
    // No need to wait for this write. The request's own write follows in the same log, and is acknowledged only when
    // both are durable.
    void this.#append({ scope, token }).catch(() => undefined);
  }

  async #write(sku: string, orderId: string, entry: Entry): Promise<void> {
    if (!this.#join(sku, orderId, entry)) return this.#allWritten();
    const joined = this.#entries.get(sku)?.get(orderId) ?? entry;
    this.#reportOversold(sku);
    await this.#append({ sku, orderId, entry: joined });
    this.#compactWhenDue();
  }

  #append(record: LogRecord): Promise<void> {
    return this.#awaitWrite(this.#log.append(JSON.stringify(record)));
  }

  #allWritten(): Promise<void> {
    return this.#awaitWrite(this.#log.settled());
  }

  /**
   * Waits for a write to the log. After a failed write the log refuses all others, until the first request that gets
   * this error reopens it. That need not be the request whose write failed: the failed write may have been a
   * compaction, and no request waits for those.
   */
  async #awaitWrite(written: Promise<void>): Promise<void> {
    try {
      await written;
    } catch (error) {
      if (error instanceof AppendRefusedError) this.#reopening ??= this.#reopen();
      throw error;
    }
  }

  /**
   * Reopens the log after a failed write. Memory then holds changes that are not on disk. They can stay, because
   * entries are only joined: if the caller repeats its request, the same change is joined again, and alters nothing. So
   * the new log starts with everything in memory.
   */
  async #reopen(): Promise<void> {
    for (let isReopened = false; !isReopened && !this.#closed.signal.aborted;) {
      await this.#runtime.timers.sleep(reopenPauseMs, this.#closed.signal).catch(() => undefined);
      try {
        await this.#log.close();
        this.#log = (await openWriteAheadLog(this.#runtime, this.#options.directory)).log;
        // No `await` between opening the log and taking the snapshot: so each change is either in the snapshot or
        // appended after it.
        await this.#log.compact(this.#snapshot());
        isReopened = true;
      } catch (error) {
        this.#runtime.log.error('stock.reopen-failed', { message: String(error) });
      }
    }
    this.#reopening = undefined;
  }

  /** Joins an entry in memory. Returns `false` if that changed nothing. */
  #join(sku: string, orderId: string, entry: Entry): boolean {
    const ofSku = this.#entries.get(sku) ?? new Map<string, Entry>();
    const known = ofSku.get(orderId);
    const joined = known === undefined ? entry : join(known, entry);
    if (known === undefined) this.#entryCount += 1;
    else if (isSame(known, joined)) return false;
    this.#entries.set(sku, ofSku.set(orderId, joined));
    this.#sequence += 1;
    const latest = this.#latestChange.get(sku) ?? new Map<string, number>();
    this.#latestChange.set(sku, latest.set(orderId, this.#sequence));
    this.#changes.push({ sequence: this.#sequence, sku, orderId });
    if (this.#changes.length > 2 * this.#entryCount + changesPerPage) {
      this.#changes = this.#changes.filter(
        (change) => this.#latestChange.get(change.sku)?.get(change.orderId) === change.sequence,
      );
    }
    return true;
  }

  #firstAfter(after: number): number {
    let [low, high] = [0, this.#changes.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#changes[middle]?.sequence ?? 0) > after) high = middle;
      else low = middle + 1;
    }
    return low;
  }

  #reportOversold(sku: string): void {
    const units = -this.counters(sku).available;
    if (units <= (this.#oversold.get(sku) ?? 0)) return;
    this.#oversold.set(sku, units);
    this.#runtime.log.warn('stock.oversold', { sku, units });
  }

  #compactWhenDue(): void {
    const dueBytes = Math.max(this.#options.compactBytesMin, compactRatio * this.#compactedBytes);
    if (this.#compacting || this.#log.sizeBytes < dueBytes) return;
    this.#compacting = true;
    const beforeBytes = this.#log.sizeBytes;
    this.#log
      .compact(this.#snapshot())
      .then(() => {
        this.#compactedBytes = this.#log.sizeBytes;
      })
      .catch((error: unknown) => {
        this.#compactedBytes = beforeBytes;
        this.#runtime.log.error('stock.compaction-failed', { message: String(error) });
      })
      .finally(() => {
        this.#compacting = false;
      });
  }

  *#snapshot(): Iterable<string> {
    for (const [scope, token] of this.#tokens) yield JSON.stringify({ scope, token } satisfies LogRecord);
    for (const [sku, ofSku] of this.#entries)
      for (const [orderId, entry] of ofSku) yield JSON.stringify({ sku, orderId, entry } satisfies LogRecord);
  }
}
