/** All that the explorer needs of a system. `deployed.ts` makes it of real nodes, and tests simulate it. */

import type { StackReader } from '../../../core/contracts/stacks.ts';
import type { StandIns } from '../../../core/contracts/stand-ins.ts';
import type { Subject } from '../../../core/evidence/journeys.ts';
import type { ProxyPlane } from '../../../proxy/index.ts';
import type { OpenSource } from '../../customers/index.ts';
import type { AimedFaults, Clock, Remark, Settler } from '../../runs/index.ts';
import type { AwaitedWebhooks, StateReader } from '../../system/index.ts';
import type { NodeIdentities } from '../effects/index.ts';
import type { LineFinder } from '../lines/index.ts';

export interface NodeEnd {
  readonly node: string;
  readonly at: number;
  /** The exit code, or the name of a signal. */
  readonly exit: string;
  /** `crashed`: by itself, and its restart policy starts it again. `died`: by itself, and for good. */
  readonly how: 'killed' | 'crashed' | 'died';
  /** Its last lines, if it has ended by itself. */
  readonly output?: Promise<readonly string[]>;
}

export interface RunningSystem extends Pick<OpenSource, 'isSparing' | 'visit' | 'arrive'>, Pick<AimedFaults, 'arm'> {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** What the ids of its customers begin with. */
  readonly idPrefix: string;
  readonly settler: Settler;
  readonly plane: Pick<
    ProxyPlane,
    'addRule' | 'onTraffic' | 'inFlight' | 'breakConnections' | 'closeIdle' | 'cut' | 'isConnected' | 'sessionLocksOf'
  >;
  readonly nodes: readonly { readonly name: string; readonly role: string }[];
  readonly standIns: Pick<
    StandIns,
    'calls' | 'keptCalls' | 'inboxReads' | 'save' | 'mistakes' | 'pendingWork' | 'declineNext'
  >;
  readonly awaitedWebhooks?: readonly AwaitedWebhooks[];
  readonly state: StateReader;
  /** When its nodes began to start. */
  readonly startedAt: number;
  /** Since it was ready. The list grows. */
  readonly ends: readonly NodeEnd[];
  /** It ran before the exploration, and may have data of its own. */
  readonly isAttached: boolean;
  /** Something else starts a killed node again, and takes longer each time. */
  readonly restartsSlowly: boolean;
  /** Absent: no lines of code are looked for. */
  readonly lines?: LineFinder | undefined;
  /** Some nodes may be development servers. */
  readonly mayCompile?: boolean;
  /** The next wait for quiet starts it again. */
  kill(node: string): Promise<unknown>;
  /** The same by its stop signal. */
  stop(node: string): Promise<unknown>;
  /**
   * For the pause of a leader. Absent if the target describes its leader, for which `harness test` has exact proofs.
   */
  readonly inject?: AimedFaults['inject'];
  /** For a control: it leaves no record of a fault. The node is resumed whatever happens. */
  whilePaused(node: string, wait: () => Promise<void>): Promise<void>;
  /** The names and process ids that its nodes have now. */
  identities?(): Promise<NodeIdentities>;
  /** Services that listened at the start, and don't now. */
  closedNodes?(): Promise<readonly string[]>;
  /** Nodes that have shown no sign of life: no port, no health check, no connection. */
  silentNodes(): readonly string[];
  /** After the fault-free runs. Throws if the application may be using a store that is not the run's. */
  requireProxied?(): void;
  /** Hosts that nodes have called past the proxies. */
  calledOutside(): Promise<readonly { readonly from: string; readonly to: string }[]>;
  /** Resolves with a function that reads what this node has printed from now on. */
  followLog?(node: string): Promise<() => Promise<string>>;
  /** Unlike the driver's, the dump of Go has the stacks, and starts its node again. Absent: there can be none. */
  openStacks?(node: string): Promise<StackReader | undefined>;
  /** A `SubjectStory` of the reports. */
  storyOf(subject: Subject): Promise<object>;
  /** Resolves with the remarks that the journal must get. */
  close(): Promise<readonly Remark[]>;
}
