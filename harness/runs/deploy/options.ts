/** What deployment gets from its run. */

import type { Attaching } from '../../../core/contracts/found.ts';
import type { Hooks } from '../../../core/contracts/hooks.ts';
import type { Secrets } from '../../../core/secrets/index.ts';
import type { AttachedDriver, ProjectDriver, RunDriver } from '../../../drivers/index.ts';
import type { LinkProtocol, ProxyPlane } from '../../../proxy/index.ts';
import type { DeploymentOptions, ServiceLife, Target } from '../../system/index.ts';
import type { Remark } from '../remarks.ts';
import type { Isolate } from './isolation.ts';
import type { NodeEnds } from './node-ends.ts';
import type { PublishedPorts } from './shared-ports.ts';

export interface DeployOptions {
  readonly target: Target;
  readonly driver: RunDriver | AttachedDriver | ProjectDriver;
  readonly plane: ProxyPlane;
  /** What the ports of nodes can speak. */
  readonly protocols: readonly LinkProtocol[];
  readonly secrets: Secrets;
  readonly runId: string;
  readonly runDirectory: string;
  /** Where all runs are kept. */
  readonly runsDirectory: string;
  readonly deployment: DeploymentOptions;
  readonly uses: Attaching['uses'];
  readonly signal: AbortSignal;
  /** How long nodes have to become ready when others wait for them. */
  readonly healthyMs: number;
  /** See `PreparedRun`. */
  readonly awaitsSilent?: boolean | undefined;
  readonly ends: NodeEnds;
  readonly isolate: Isolate;
  readonly hooks?: Hooks | undefined;
  readonly ports?: PublishedPorts | undefined;
  /** By role. Empty unless the nodes are the services of a compose file. */
  readonly lives: ReadonlyMap<string, ServiceLife>;
  /** Nanoseconds since the run began. */
  readonly now: () => number;
  readonly sleep: (ms: number, signal: AbortSignal) => Promise<void>;
  readonly note: (message: string) => void;
  /** A note that the verdict repeats. */
  readonly remark: (text: string, about?: Pick<Remark, 'kind' | 'node' | 'isAside'>) => void;
  /** Gets the nodes that are ready only by a port that they don't list. */
  readonly onlyListening?: Set<string>;
  /** A remark on a mistake in the test, which makes the verdict `unknown`. */
  readonly mistake: (text: string) => void;
  /** Ends the run if `write` throws. */
  readonly keepEvidence: (write: () => void) => void;
  readonly atEnd: (stop: () => void | Promise<void>) => void;
}
