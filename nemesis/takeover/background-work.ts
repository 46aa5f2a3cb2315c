/** All that a pause is given of a system's background work. */
import type { RequestView } from '../../core/contracts/links.ts';
import type { Leases } from './lease.ts';
import type { PausePoint } from './work.ts';

export interface BackgroundWork {
  /** The most telling first. */
  readonly points: readonly PausePoint[];
  readonly nodes: readonly { readonly name: string; readonly role: string }[];
  /** What the ids of customers begin with. Absent: there is one customer at a time, so all work is theirs. */
  readonly idPrefix?: string;
  /** The customers of a request that has only an id which the system has given them, such as that of an order. */
  ownersOf?(request: Pick<RequestView, 'receivedAt'>): readonly string[];
  /** Absent: the stores can't be read, so a pause only waits. */
  readonly leases?: Leases;
}
