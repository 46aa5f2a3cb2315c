/**
 * Did the run start the server that holds a store's data? A node may only forward to a server of the developer's, as
 * PgBouncer, socat or a tunnel does. The harness writes to no such server.
 */
import { within } from '../../../core/util/deadline.ts';
import { messageOf } from '../../../core/util/message-of.ts';
import type { StoreKind, StorePlace } from './kind.ts';
import type { StoreReader } from './state.ts';

/** What the run knows of the node at which it reads the store. */
export interface StoreNode {
  /** Since the run began to start its nodes. */
  ageMs(): number;
  /** A host that is no node, and that this node has called, also through other nodes. */
  calledOutside(): string | undefined;
}

/** It includes loading the client. If a busy machine misses it, the store is never aged. */
const askMs = 30_000;

/**
 * Resolves with why it may be another's, as a clause. Traffic leaves the run's networks only through a Unix socket that
 * is mounted, or through a proxy to an outside host. The age of the server covers hosts whose traffic passes no proxy.
 */
export async function whyForeign(kind: StoreKind, place: StorePlace, node: StoreNode): Promise<string | undefined> {
  try {
    const { minUptimeMs, isOverTcp } = await within(askMs, kind.describeServer(place));
    if (Number.isNaN(minUptimeMs)) throw new Error('it gave no number');
    if (minUptimeMs > node.ageMs()) return 'its server was running before';
    if (!isOverTcp) return 'it passes requests on to a Unix socket';
    // Asked after the query, which has made a forwarder connect.
    const outside = node.calledOutside();
    return outside && `it calls ${outside}`;
  } catch (error) {
    return `its server doesn't say when it was started: ${messageOf(error)}`;
  }
}

/** Ageing touches only rows that are new, so the user may allow it. A restore would undo the writes of others. */
export const withoutWrites = (reader: StoreReader, store: string, mayAge: boolean): StoreReader => ({
  ...reader,
  age: mayAge ? reader.age : () => Promise.resolve(0),
  save: () => Promise.reject(new Error(`the run may not have started ${store}`)),
});
