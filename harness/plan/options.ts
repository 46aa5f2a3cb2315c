/** What the scheduler is told of a run. */
import type { ResolvedConfig } from '../config/index.ts';

/** A further lane of a run. */
export interface LanePlace {
  readonly index: number;
  readonly of: number;
  /** When the first lane began, in milliseconds since 1970. A budget counts from then. */
  readonly beganAt?: number | undefined;
  /** The user has not asked for it, so it gives up rather than disturb the others. */
  readonly isSpare?: true | undefined;
}

type Switch = 'allowWrites' | 'crashPoints' | 'killStores' | 'compareLibraries';

/** Most are as in the configuration. */
export interface ExploreOptions extends Readonly<Partial<Record<Switch, boolean | undefined>>> {
  readonly budgetMs?: number | undefined;
  readonly shard?: ResolvedConfig['shard'];
  readonly changed?: string | undefined;
  readonly only: readonly string[];
  /** The flag that the user has typed. Default: `--only`. */
  readonly onlyComesFrom?: '--only' | '--recheck';
  readonly skip: readonly string[];
  readonly lane?: LanePlace | undefined;
  /** The folder in which a further lane claims its trials. */
  readonly claims?: string | undefined;
  readonly acceptFile: string;
  readonly ages: boolean;
}
