/** What the harness and a relay open connections of their tunnel for. */
import type { Runtime } from '../../core/contracts/stacks.ts';

/** From the relay: a connection has arrived at `host`. From the harness: the relay is to open it to its node. */
export interface Call {
  readonly does: 'call';
  readonly from: string;
  readonly host: string;
  readonly port: number;
}

/** From the relay: its name server has refused this name. */
export interface UnknownName {
  readonly does: 'report-name';
  readonly name: string;
}

/** The relay sends the answer and ends the connection, or resets it with the reason of a failure. */
export type Question =
  /** With `silenceMs`, the relay ends once it has got nothing for so long. */
  | { readonly does: 'greet'; readonly silenceMs?: number | undefined }
  | ({ readonly does: 'intercept' } & RelaySettings)
  | { readonly does: 'try-rules'; readonly for: 'packets' | 'calls' }
  | { readonly does: 'add-table'; readonly name: string; readonly body: string }
  | { readonly does: 'list-table' | 'remove-table'; readonly name: string }
  | { readonly does: 'list-files' | 'find-sqlite'; readonly root: string; readonly leftOut: readonly string[] }
  /** Both are about all the processes that the relay can see. */
  | { readonly does: 'find-runtime' }
  | { readonly does: 'dump-stacks'; readonly runtime: Runtime }
  | { readonly does: 'list-ports' };

export interface RelaySettings {
  /** Nothing listens in this network, and the harness serves all its ports. */
  readonly acceptsAll: boolean;
  /** The node may call only the networks that it is on, and none of these addresses there. Absent: anything. */
  readonly confinedWithout?: readonly string[];
  /** The address of a DNS server that the relay is to run. It knows no name, and reports those that are looked up. */
  readonly nameServer?: string;
}
