/** What the harness and the thread of a user's client tell each other. */
import type { MessagePort } from 'node:worker_threads';
import type { ErrorCode } from '../../../../core/history/index.ts';
import type { PackageModules } from '../../../user-code/index.ts';
import type { CallContext, NodePlace } from '../definition.ts';
import type { Redirects } from '../places.ts';
import type { ThrownWhile } from '../thrown.ts';
import type { ClientOperation, Endpoint } from '../types.ts';

export interface ThreadData {
  /** The target's file. `undefined`: the target comes with the package, and the thread is only for journeys. */
  readonly file: string | undefined;
  readonly packageModules: PackageModules;
  /** The way to the host of the journeys, and further files that define some. */
  readonly journeys: { readonly port: MessagePort; readonly files: readonly string[] } | undefined;
  readonly workload: { readonly name: string; readonly functions: readonly string[]; readonly initial: unknown };
  readonly nodes: readonly NodePlace[];
  readonly redirects: Redirects;
  readonly options: CallContext['options'];
  /** One number that the thread keeps raising, to show that its code doesn't block it. */
  readonly heartbeat: SharedArrayBuffer;
}

export type Order =
  | { readonly does: 'invoke'; readonly id: number; readonly operation: ClientOperation; readonly endpoint: Endpoint }
  | { readonly does: 'setup' | 'teardown'; readonly id: number; readonly endpoint: Endpoint }
  /** The deadline has passed. */
  | { readonly does: 'abort'; readonly id: number }
  | { readonly does: 'close'; readonly id: number };

export interface Failure {
  readonly code: ErrorCode;
  readonly message: string;
  readonly thrownWhile?: ThrownWhile;
}

export type Reply =
  | { readonly says: 'ready' }
  /** The file can't be used. Nothing can be performed. */
  | { readonly says: 'unusable'; readonly reason: string }
  /** `json` is absent if the function returned `undefined`. */
  | { readonly says: 'done'; readonly id: number; readonly json?: string }
  | { readonly says: 'failed'; readonly id: number; readonly error: Failure }
  /** An error that no operation threw, such as one of an idle connection. */
  | { readonly says: 'stray-error'; readonly message: string };

export const heartbeatMs = 100;
