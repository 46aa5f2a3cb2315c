/**
 * The acceptor of one replica. It keeps promises, accepted values and fencing tokens, and writes each to disk before it
 * acknowledges it.
 *
 * Fencing: the acceptor stores the highest token of a scope before it acknowledges any request that carries that token.
 * It checks the token of prepares as well as accepts, because a promise to a deposed leader would force the new leader
 * to retry. The token is checked before the ballot, or a deposed leader could learn a high ballot from a conflict, and
 * return with a higher one. Tokens in ballots alone would let it write every key that its successor hasn't touched.
 */
import type { Runtime } from '../runtime/port.ts';
import { type Ballot, compareBallots } from './ballot.ts';
import { decodeEntry, encodeEntry, type LogEntry } from './log-entry.ts';
import type {
  Accepted,
  AcceptRequest,
  AcceptResponse,
  Envelope,
  Fence,
  FenceResponse,
  PrepareRequest,
  PrepareResponse,
  ScanPage,
} from './protocol.ts';
import { openWriteAheadLog, type WriteAheadLog } from './write-ahead-log.ts';

/** The part of a request that the rules may look at. */
export interface Admission {
  readonly key: string;
  /** The envelope to store; only an accept has one. */
  readonly envelope?: Envelope;
}

/** The decisions of an acceptor. They are one component, which a seeded bug can replace. */
export interface AcceptorRules {
  /** May a request with this token pass? `highest` is the highest token stored for its scope. */
  admits(token: number, highest: number, request: Admission): boolean;
  /** Are fencing tokens written to disk? */
  readonly persistsFence: boolean;
  /** May the acceptor promise this ballot? */
  promises(ballot: Ballot, promised: Ballot | null): boolean;
  /** May the acceptor store a value under this ballot? */
  accepts(ballot: Ballot, promised: Ballot | null, accepted: Ballot | null, request: Admission): boolean;
}

export const acceptorRules: AcceptorRules = {
  admits: (token, highest) => token >= highest,
  persistsFence: true,
  promises: (ballot, promised) => compareBallots(ballot, promised) > 0,
  accepts: (ballot, promised) => compareBallots(ballot, promised) >= 0,
};

interface Cell {
  promised: Ballot | null;
  accepted: Ballot | null;
  envelope: Envelope | null;
}

/**
 * Compaction starts when the log is this many times as large as after the last compaction, and has at least
 * `compactBytesMin` bytes.
 */
const compactRatio = 4;

export interface AcceptorOptions {
  readonly replica: string;
  readonly directory: string;
  readonly rules: AcceptorRules;
  readonly compactBytesMin: number;
}

export class Acceptor {
  readonly #runtime: Runtime;
  readonly #options: AcceptorOptions;
  readonly #log: WriteAheadLog;
  readonly #cells = new Map<string, Cell>();
  /** Sorted again when a key is missing. Keys are never removed. */
  #sortedKeys: readonly string[] = [];
  readonly #fences = new Map<string, number>();
  readonly #fenceRejected;
  /**
   * Log size after the last compaction. It is 0 after a start, so a log that is already large is compacted at the first
   * append.
   */
  #lastCompactedBytes = 0;
  #compacting = false;

  private constructor(runtime: Runtime, options: AcceptorOptions, log: WriteAheadLog, records: readonly string[]) {
    this.#runtime = runtime;
    this.#options = options;
    this.#log = log;
    this.#fenceRejected = runtime.metrics.counter(
      'fence_rejected_total',
      'Requests rejected because their fencing token was stale.',
      ['scope'],
    );
    for (const record of records) this.#apply(decodeEntry(record));
  }

  static async open(runtime: Runtime, options: AcceptorOptions): Promise<Acceptor> {
    const { log, records, cutBytes } = await openWriteAheadLog(runtime, options.directory);
    if (cutBytes > 0) runtime.log.warn('wal.tail-cut', { replica: options.replica, cutBytes });
    const acceptor = new Acceptor(runtime, options, log, records);
    runtime.log.info('wal.opened', {
      replica: options.replica,
      records: records.length,
      keys: acceptor.#cells.size,
      fences: Object.fromEntries(acceptor.#fences),
    });
    return acceptor;
  }

  async prepare(request: PrepareRequest): Promise<PrepareResponse> {
    const rejection = this.#checkFence(request);
    if (rejection !== undefined) return rejection;
    const tokenStored = this.#raiseFence(request.fence, request.from);
    const cell = this.#cell(request.key);
    if (!this.#options.rules.promises(request.ballot, cell.promised)) {
      // This response reveals an earlier promise, and shows that the token was accepted. Both must be on disk before it
      // is sent.
      const promised = cell.promised ?? request.ballot;
      await Promise.all([tokenStored, this.#log.settled()]);
      return { kind: 'conflict', promised };
    }
    cell.promised = request.ballot;
    const { accepted, envelope } = cell;
    await Promise.all([tokenStored, this.#append({ type: 'promise', key: request.key, ballot: request.ballot })]);
    return { kind: 'promised', ballot: accepted, envelope };
  }

  async accept(request: AcceptRequest): Promise<AcceptResponse> {
    const rejection = this.#checkFence(request);
    if (rejection !== undefined) return rejection;
    const tokenStored = this.#raiseFence(request.fence, request.from);
    const cell = this.#cell(request.key);
    if (!this.#options.rules.accepts(request.ballot, cell.promised, cell.accepted, request)) {
      const promised = cell.promised ?? request.ballot;
      await Promise.all([tokenStored, this.#log.settled()]);
      return { kind: 'conflict', promised };
    }
    cell.promised = request.ballot;
    cell.accepted = request.ballot;
    cell.envelope = request.envelope;
    await Promise.all([
      tokenStored,
      this.#append({ type: 'accept', key: request.key, ballot: request.ballot, envelope: request.envelope }),
    ]);
    return { kind: 'accepted' };
  }

  /** Responds only once the value is on disk. Otherwise a crash could undo a value that a reader has already seen. */
  async read(key: string): Promise<Accepted> {
    const cell = this.#cells.get(key);
    const current: Accepted = { ballot: cell?.accepted ?? null, envelope: cell?.envelope ?? null };
    await this.#log.settled();
    return current;
  }

  async raiseFence(fence: Fence, from: string): Promise<FenceResponse> {
    const rejection = this.#checkFence({ key: '', fence, from });
    if (rejection !== undefined) return rejection;
    await this.#raiseFence(fence, from);
    await this.#log.settled();
    return { kind: 'raised' };
  }

  async scan(query: {
    readonly prefix: string;
    readonly after?: string;
    readonly limit: number;
    readonly openOnly: boolean;
  }): Promise<ScanPage> {
    const { prefix, after, limit, openOnly } = query;
    const keys = openOnly ? this.#openKeys() : this.#allKeys();
    const cells: (Accepted & { key: string })[] = [];
    let next: string | undefined;
    for (
      let at = firstNotBefore(keys, after === undefined || after < prefix ? prefix : after);
      at < keys.length;
      at += 1
    ) {
      const key = keys[at] as string;
      if (!key.startsWith(prefix)) break;
      const { accepted, envelope } = this.#cell(key);
      if (key === after || envelope === null) continue;
      if (cells.length === limit) {
        next = cells.at(-1)?.key;
        break;
      }
      cells.push({ key, ballot: accepted, envelope });
    }
    await this.#log.settled();
    return next === undefined ? { cells } : { cells, next };
  }

  #openKeys(): readonly string[] {
    const open: string[] = [];
    for (const [key, { envelope }] of this.#cells) if (envelope?.open === true) open.push(key);
    return open.sort();
  }

  /**
   * A list of all registers is read in many pages. Sorting the keys for each of them would take minutes after an hour
   * of orders.
   */
  #allKeys(): readonly string[] {
    if (this.#sortedKeys.length < this.#cells.size) this.#sortedKeys = [...this.#cells.keys()].sort();
    return this.#sortedKeys;
  }

  fences(): Readonly<Record<string, number>> {
    return Object.fromEntries(this.#fences);
  }

  close(): Promise<void> {
    return this.#log.close();
  }

  #cell(key: string): Cell {
    let cell = this.#cells.get(key);
    if (cell === undefined) {
      cell = { promised: null, accepted: null, envelope: null };
      this.#cells.set(key, cell);
    }
    return cell;
  }

  #checkFence(request: {
    readonly key: string;
    readonly envelope?: Envelope;
    readonly fence?: Fence;
    readonly from: string;
  }): { kind: 'fenced'; highest: number } | undefined {
    const { fence } = request;
    if (fence === undefined) return undefined;
    const highest = this.#fences.get(fence.scope) ?? 0;
    if (this.#options.rules.admits(fence.token, highest, request)) return undefined;
    this.#fenceRejected.inc({ scope: fence.scope });
    this.#runtime.log.warn('fence.rejected', {
      replica: this.#options.replica,
      scope: fence.scope,
      key: request.key,
      token: fence.token,
      highest,
      from: request.from,
    });
    return { kind: 'fenced', highest };
  }

  #raiseFence(fence: Fence | undefined, from: string): Promise<void> {
    if (fence === undefined) return Promise.resolve();
    const highest = this.#fences.get(fence.scope) ?? 0;
    if (fence.token <= highest) return Promise.resolve();
    this.#fences.set(fence.scope, fence.token);
    this.#runtime.log.info('fence.raised', {
      replica: this.#options.replica,
      scope: fence.scope,
      from: highest,
      to: fence.token,
      by: from,
    });
    if (!this.#options.rules.persistsFence) return Promise.resolve();
    return this.#append({ type: 'fence', scope: fence.scope, token: fence.token });
  }

  #append(entry: LogEntry): Promise<void> {
    const durable = this.#log.append(encodeEntry(entry));
    this.#compactWhenLarge();
    return durable;
  }

  #apply(entry: LogEntry): void {
    switch (entry.type) {
      case 'fence':
        this.#fences.set(entry.scope, entry.token);
        return;
      case 'promise':
        this.#cell(entry.key).promised = entry.ballot;
        return;
      case 'accept': {
        const cell = this.#cell(entry.key);
        cell.promised = entry.ballot;
        cell.accepted = entry.ballot;
        cell.envelope = entry.envelope;
        return;
      }
      default:
        entry satisfies never;
    }
  }

  #compactWhenLarge(): void {
    if (
      this.#compacting ||
      this.#log.sizeBytes < Math.max(this.#options.compactBytesMin, compactRatio * this.#lastCompactedBytes)
    )
      return;
    this.#compacting = true;
    const beforeBytes = this.#log.sizeBytes;
    this.#log
      .compact(this.#snapshot())
      .then(() => {
        this.#lastCompactedBytes = this.#log.sizeBytes;
        this.#runtime.log.info('wal.compacted', {
          replica: this.#options.replica,
          beforeBytes,
          afterBytes: this.#lastCompactedBytes,
        });
      })
      .catch((error: unknown) => {
        // Try again only after the log has grown by the usual factor, not at every append.
        this.#lastCompactedBytes = beforeBytes;
        this.#runtime.log.error('wal.compaction-failed', { replica: this.#options.replica, message: String(error) });
      })
      .finally(() => {
        this.#compacting = false;
      });
  }

  *#snapshot(): Generator<string> {
    if (this.#options.rules.persistsFence) {
      for (const [scope, token] of this.#fences) yield encodeEntry({ type: 'fence', scope, token });
    }
    for (const [key, cell] of this.#cells) {
      if (cell.accepted !== null && cell.envelope !== null)
        yield encodeEntry({ type: 'accept', key, ballot: cell.accepted, envelope: cell.envelope });
      if (cell.promised !== null && compareBallots(cell.promised, cell.accepted) > 0)
        yield encodeEntry({ type: 'promise', key, ballot: cell.promised });
    }
  }
}

/** The position of the first text that doesn't come before this one. */
function firstNotBefore(sorted: readonly string[], text: string): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((sorted[middle] as string) < text) low = middle + 1;
    else high = middle;
  }
  return low;
}
