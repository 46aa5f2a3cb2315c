/** How a simulated service with one mistake is described. */
import type { Clients } from './backends.ts';
import type { Process } from './nodes.ts';

export interface Setting {
  readonly db: Clients;
  readonly process: Process;
  readonly isRepaired: boolean;
  /** Never returns the same text twice. */
  fresh(): string;
  /** The provider delivers it until it is accepted. The service gets `event` as its actor. */
  webhook(id: string, event: string, delayMs: number): void;
}

export interface Racing {
  /** Those of `t.race`. Absent: one customer sends one request. */
  readonly actors?: readonly [string, string];
  /** In place of one `POST /orders`. The service gets each as its actor. */
  readonly steps?: readonly string[];
  /** Between two steps. */
  readonly thinksMs?: number;
  /** Of the database. */
  readonly hasReplica?: true;
  readonly hasTwoWorkers?: true;
  /** Its provider can decline a card. */
  readonly mayDecline?: true;
  /** Is made at each start of the API. */
  seed?(db: Clients): Promise<unknown>;
  /** Resolves with the status. */
  serve(setting: Setting, id: string, actor: string): Promise<number>;
  /** When the pollers of a worker begin. Default: two in turns, so that they never meet by chance. */
  readonly pollsAtMs?: readonly number[];
  poll?(setting: Setting): Promise<unknown>;
  consume?(setting: Setting, id: string): Promise<unknown>;
}
