/** Types of a workload's client, which performs each logical operation by requests to the target. */

import type { Socket } from 'node:net';
import type { OperationError, Process } from '../../../core/history/index.ts';
import type { Random } from '../generator/index.ts';

/** One logical operation, as a client sees it. */
export interface ClientOperation {
  readonly f: string;
  readonly value: unknown;
  readonly key?: string;
  readonly process: Process;
}

/**
 * How an operation ended. `fail` claims that the operation did not happen and never will. Use it only for errors that
 * are definite in the registry, and for operations that change nothing. Every other error is `info`.
 */
export type Outcome =
  | { readonly type: 'ok'; readonly value: unknown; readonly node?: string }
  | {
      readonly type: 'fail' | 'info';
      readonly error: OperationError;
      readonly node?: string;
      /** If absent, the history repeats the argument of the operation. */
      readonly value?: unknown;
    };

/** An operation that a client performs now. */
export interface Attempt {
  /** The client must end the operation, with an outcome that says what is known of it. */
  abort(reason: Error): void;
}

export interface WorkloadClient {
  /** Functions that change nothing. After any error they count as `fail`, because they had no effect. */
  readonly pureFunctions: readonly string[];
  /** Performs one operation, once, without retrying. The signal aborts at the deadline and when the run stops. */
  invoke(operation: ClientOperation, signal: AbortSignal): Promise<Outcome>;
  /**
   * Does the same as `invoke`, and is preferred to it. A client that performs thousands of operations a second saves a
   * promise and a signal for each. Calls `onOutcome` once, perhaps before it returns.
   */
  begin?(operation: ClientOperation, onOutcome: (outcome: Outcome) => void): Attempt;
  close(): Promise<void>;
}

/** A node of the target, with the address that clients use. */
export interface Endpoint {
  readonly node: string;
  /** Origin, for example `http://127.0.0.1:4100`. */
  readonly url: string;
}

/** What one kind of operation means, independent of the protocol. */
export interface OperationMeaning {
  /** The operation changes nothing, so after any error it counts as `fail`. */
  readonly pure?: true;
  /** The operation must have been carried out. A response that the target will do it later (202) is not enough. */
  readonly mustBeDone?: true;
  /** Converts the content of a response to the result of the operation. Throws if it can't be a result. */
  readonly result: (answer: unknown, operation: ClientOperation) => unknown;
}

/** Chooses the node for each process. */
export interface Affinity {
  of(process: Process): Endpoint;
  /** Must be called with every outcome of the process. */
  after(process: Process, outcome: Outcome): void;
}

export interface ClientOptions {
  /** For clients that serve the same processes. Absent: the client has its own. */
  readonly affinity?: Affinity;
  readonly endpoints: readonly Endpoint[];
  /** By `f`. */
  readonly operations: Readonly<Record<string, OperationMeaning>>;
  /** How the target performs each operation, in the form that the client of its protocol expects. */
  readonly requests: Readonly<Record<string, unknown>>;
  /** Uniform in [0, 1), from the client's own stream. */
  readonly random: Random;
  /**
   * Connects to the URL of an endpoint within this process. Returns `undefined` if the endpoint refuses connections.
   * Absent: the client connects through the operating system.
   */
  readonly connect?: ((url: string) => Socket | undefined) | undefined;
}
