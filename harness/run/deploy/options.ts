/** What deployment gets from its run. */
import type { AttachedDriver, RunDriver } from '../../../drivers/index.ts';
import type { LinkProtocol, ProxyPlane } from '../../../proxy/index.ts';
import type { DeploymentOptions, Target } from '../../targets/index.ts';

export interface DeployOptions {
  readonly target: Target;
  readonly driver: RunDriver | AttachedDriver;
  readonly plane: ProxyPlane;
  /** What the ports of nodes can speak. */
  readonly protocols: readonly LinkProtocol[];
  readonly runDirectory: string;
  readonly deployment: DeploymentOptions;
  /** A fault of this run acts on what nodes send each other. */
  readonly actsOnCalls: boolean;
  readonly signal: AbortSignal;
  /** How long nodes have to become ready when others wait for them. */
  readonly healthyMs: number;
  /** The exit code or signal of a node that ended by itself; otherwise `undefined`. */
  readonly endedByItself: (node: string) => string | undefined;
  /** See `NodeEnds`. */
  readonly mayEnd: (node: string) => void;
  readonly sleep: (ms: number, signal: AbortSignal) => Promise<void>;
  readonly note: (message: string) => void;
  readonly atEnd: (stop: () => void) => void;
}
