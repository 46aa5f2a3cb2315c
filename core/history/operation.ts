/**
 * The lines of `history.jsonl`. Each operation of a client has two of them: its invocation and its completion. Faults
 * are recorded too.
 */

/**
 * `ok`: it happened. `fail`: it did not happen and never will. `info`: unknown; it may have happened, or may still
 * happen later.
 */
export type CompletionType = 'ok' | 'fail' | 'info';
/** Whether an entry begins an operation, or how it completes it. */
export type OperationType = 'invoke' | CompletionType;

/** The process that injects and heals faults. The processes of clients are whole numbers from 0. */
export const NEMESIS = 'nemesis';
/** Who performs an operation. A client's process has at most one open at a time. */
export type Process = number | typeof NEMESIS;

/** The reason why a completion is `fail` or `info`. `code` is a key of `errorRegistry` in `errors.ts`. */
export interface OperationError {
  readonly code: string;
  readonly message: string;
}

/** One entry of a history: the invocation of an operation, or its completion. */
export interface Operation {
  /** Position in the history: 0, 1, 2, … */
  readonly index: number;
  /** Nanoseconds since the run began, monotonic. */
  readonly time: number;
  readonly process: Process;
  /**
   * The process that the file names, if the reader gave the operation another one. It does so if an earlier operation
   * of the client stays open. At equal times, the operation still comes after those that this client has finished.
   */
  readonly client?: number;
  readonly type: OperationType;
  /** The name of the operation: `read`, `write`, `cas`, `place-order`, … */
  readonly f: string;
  /** The argument on `invoke`, the result on completion. Plain JSON. */
  readonly value: unknown;
  readonly error?: OperationError;
  /** The node that received the request. */
  readonly node?: string;
  /** The object that it reads or changes: a register key, an order id, an SKU, … */
  readonly key?: string;
  /** The scheduled start in an open loop, in nanoseconds. Latency is measured from here. */
  readonly intended?: number;
}
