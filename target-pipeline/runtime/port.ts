/**
 * The only interface between the services and the outside world. Services get clock, timers, randomness, transport,
 * disk, log and metrics from a `Runtime`, never from Node.js itself. So the same services run with real sockets
 * (`real.ts`) and in virtual time (`virtual.ts`).
 */

export interface Runtime {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly transport: Transport;
  readonly disk: Disk;
  readonly log: Logger;
  readonly metrics: Metrics;
}

export interface Clock {
  /**
   * Fractional milliseconds since an arbitrary start. This clock never jumps, and it continues while the process is
   * stopped. Leases must use it, and no other clock.
   */
  monotonicMs(): number;
  /**
   * Milliseconds since 1970 by this node's own clock, which may jump forwards or backwards. Use it only for timestamps
   * and logs.
   */
  wallMs(): number;
}

export interface Timers {
  /** Resolves after `ms` on the monotonic clock, never earlier. Rejects with `signal.reason` when aborted. */
  sleep(ms: number, signal?: AbortSignal): Promise<void>;
  /** Calls `fn` once after `ms`, never earlier. The returned function cancels that, and may be called at any time. */
  after(ms: number, fn: () => void): () => void;
}

export interface Random {
  /** A random number from 0 (included) to 1 (excluded). */
  uniform(): number;
  /** A short string, unique across nodes and restarts, made of characters that are safe in paths and headers. */
  id(): string;
}

// --- Transport
// -------------------------------------------------------------------------------------------------------------------

/** Header names are lower case. */
export type Headers = Readonly<Record<string, string>>;

export interface IncomingRequest {
  readonly method: string;
  /** Percent-decoded, without the query. */
  readonly path: string;
  readonly query: URLSearchParams;
  readonly headers: Headers;
  readonly body: Uint8Array;
  /** Aborted if the caller disconnects before it has received the whole response. */
  readonly signal: AbortSignal;
}

export interface OutgoingResponse {
  readonly status: number;
  readonly headers?: Headers;
  readonly body?: string | Uint8Array;
}

/** If the handler throws, the caller gets a 500 problem document and can't know whether the request took effect. */
export type RequestHandler = (request: IncomingRequest) => Promise<OutgoingResponse>;

export interface ListenOptions {
  /** With 0 the system chooses a free port. */
  readonly port: number;
  readonly host: string;
  readonly handler: RequestHandler;
  /** The transport rejects a larger body with status 413 and stops reading it. */
  readonly maxBodyBytes: number;
  readonly maxHeaderBytes?: number;
}

export interface Listener {
  readonly port: number;
  /**
   * Accepts no new requests, and waits up to `graceMs` for the requests in progress. Then it closes their connections.
   */
  close(options: { readonly graceMs: number }): Promise<void>;
}

export interface OutgoingRequest {
  readonly url: string;
  readonly method: string;
  readonly headers?: Headers;
  readonly body?: string | Uint8Array;
  /** The complete response must arrive within this time, in milliseconds. */
  readonly deadlineMs: number;
  readonly signal?: AbortSignal;
}

export interface TransportResponse {
  readonly status: number;
  readonly headers: Headers;
  readonly body: string;
}

/**
 * Why the caller got no complete response.
 * - `refused`: the request was certainly not sent. No connection could be made, or the deadline passed while waiting
 *   for one.
 * - `timeout`: the deadline passed. The request may have been sent.
 * - `lost`: the connection broke, or a kept-alive connection had already been closed. The request may have been sent.
 * - `aborted`: the caller aborted the request through its signal. The request may have been sent.
 */
export type TransportErrorKind = 'refused' | 'timeout' | 'lost' | 'aborted';

export class TransportError extends Error {
  readonly kind: TransportErrorKind;

  constructor(kind: TransportErrorKind, message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = 'TransportError';
    this.kind = kind;
  }
}

export interface Transport {
  listen(options: ListenOptions): Promise<Listener>;
  /**
   * Sends one request, and never repeats it by itself. Resolves for any status code; rejects only with
   * `TransportError`.
   */
  request(request: OutgoingRequest): Promise<TransportResponse>;
  /** Closes the connections that this node opened. It does not close listeners; their owners do. */
  close(): Promise<void>;
}

// --- Disk
// ------------------------------------------------------------------------------------------------------------------------

/** The owner of a file must wait for each operation on it to end before it starts the next. */
export interface AppendFile {
  /**
   * Writes `bytes` at the end of the file. They can be lost in a crash until `sync` resolves. After a failure, some of
   * them may be written.
   */
  append(bytes: Uint8Array): Promise<void>;
  /**
   * Resolves once all changes of the contents are on stable storage (fdatasync). After a failure, unsynced bytes may or
   * may not be there.
   */
  sync(): Promise<void>;
  truncate(sizeBytes: number): Promise<void>;
  /** Current size in bytes, including unsynced bytes. */
  size(): number;
  close(): Promise<void>;
}

export interface Disk {
  /** Creates the file if it does not exist. A crash can undo that until `syncDirectory` resolves. */
  openAppend(path: string): Promise<AppendFile>;
  /** `undefined` if the file does not exist. */
  readFile(path: string): Promise<Uint8Array | undefined>;
  /** Names (not paths) of the files and directories in `directory`, sorted. Empty if the directory does not exist. */
  list(directory: string): Promise<readonly string[]>;
  /** Replaces `to` atomically. A crash can undo that until `syncDirectory` resolves. */
  rename(from: string, to: string): Promise<void>;
  /** Succeeds even if the file does not exist. A crash can undo the removal until `syncDirectory` resolves. */
  remove(path: string): Promise<void>;
  /** Creates the directory and its missing parents. A crash cannot undo that once this resolves. */
  mkdirp(directory: string): Promise<void>;
  /** After this, a crash can no longer undo that files in `directory` were created, renamed or removed. */
  syncDirectory(directory: string): Promise<void>;
}

// --- Log and metrics
// -------------------------------------------------------------------------------------------------------------

export type LogFields = Readonly<Record<string, unknown>>;

/**
 * Writes one JSON object per line, with `level`, `time`, `node`, `event` and the given fields. Fields must not use
 * these four names.
 */
export interface Logger {
  info(event: string, fields?: LogFields): void;
  warn(event: string, fields?: LogFields): void;
  error(event: string, fields?: LogFields): void;
}

export type Labels = Readonly<Record<string, string>>;

export interface Counter {
  inc(labels?: Labels, n?: number): void;
}

export interface Gauge {
  set(value: number, labels?: Labels): void;
}

export interface Histogram {
  observe(seconds: number, labels?: Labels): void;
}

/** Creating a metric with a name that already exists returns the existing one. */
export interface Metrics {
  counter(name: string, help: string, labelNames?: readonly string[]): Counter;
  gauge(name: string, help: string, labelNames?: readonly string[]): Gauge;
  histogram(name: string, help: string, labelNames?: readonly string[]): Histogram;
  /**
   * Calls `refresh` before each `expose`, to update gauges that change with time, such as ages. The returned function
   * stops that.
   */
  beforeExpose(refresh: () => void): () => void;
  /** All metrics in the Prometheus text format. */
  expose(): Promise<string>;
  readonly contentType: string;
}
