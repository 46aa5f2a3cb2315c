/**
 * A target describes the system under test: how the harness deploys it, watches it and reads its final state. Users
 * write a `TargetDefinition`, and `completeTarget` fills in its defaults. Properties that are optional here have no
 * possible default, so a run that needs a missing one is refused.
 */

import type { Addresses } from '../../core/contracts/addresses.ts';
import type { ComposeProject } from '../../core/contracts/project.ts';
import type { LogRecord, TrafficRecord } from '../../core/evidence/index.ts';
import type { NodeFaultSwitch } from '../../nemesis/index.ts';
import type { Classify, HeaderNames } from '../../proxy/index.ts';
import type { PipelineSetting } from '../config/index.ts';
import type { ClientProperties, Duration } from '../workloads/index.ts';
import type { Ports } from './ports.ts';
import type { Services } from './services.ts';
import type { StandIn } from './stand-ins/definition.ts';

/** One process, container or pod of the target, such as `store-1` of the role `store`. */
export interface TargetNode {
  readonly name: string;
  readonly role: string;
}

/**
 * Addresses and directories for one node. The addresses of its peers lead through proxies, never directly to the peers.
 */
export interface Placement {
  readonly host: string;
  readonly port: number;
  /** A directory for this node alone. It survives a restart of the node. */
  readonly dataDirectory: string;
  /** Path of the Node.js executable on the machine where the node runs. */
  readonly nodeExecutable: string;
  /** Path of one of the target's `files` on the machine where the node runs. */
  pathOf(file: string): string;
  /**
   * Names and URLs of the nodes of `role`, without this node itself. The URLs are valid only for this node. A stand-in
   * counts as a role with one node.
   */
  peers(role: string): ReadonlyMap<string, string>;
}

/** What `start` and `prepare` get. */
export interface NodePlacement extends Placement {
  /** The numbers of the node's ports, by the names that `ports` of the target gives them. */
  readonly ports: Readonly<Record<string, number>>;
  /** The host under which every node reaches this one, itself included. Only for targets with `ports`. */
  hostOf(node: string): string;
  /** The files of the run's certificate. Only for targets with a port that says `tls: 'run'`. */
  readonly tls?: TlsFiles;
}

/** Paths of PEM files, in `tls/` of the node's data directory. */
export interface TlsFiles {
  readonly key: string;
  readonly cert: string;
  /** The authority that callers must trust. */
  readonly ca: string;
}

/** A program with its arguments and environment. */
export interface StartCommand {
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

/** Settings of a run that affect its nodes. */
export interface DeploymentOptions {
  readonly replicas: number;
  readonly readQuorum: number;
  readonly writeQuorum: number;
  readonly leaseMs: number;
  readonly inventoryConsistency: 'linearizable' | 'eventual';
  readonly bug?: string;
  /** Secret that authorises requests to break a node's clock or disk. Absent when the run has no such faults. */
  readonly faultKey?: string;
  /**
   * Which of the target's `versions` the node is to run: the first one, until the fault `upgrade` restarts it with
   * another.
   */
  readonly version?: string;
  /**
   * Names of the nodes that the system has when this one joins it, itself included. Absent: the node belongs to it from
   * the beginning.
   */
  readonly joins?: readonly string[];
  /** The target's own options that differ from their defaults. */
  readonly targetOptions?: Readonly<Record<string, string | number | boolean>>;
}

/** The nodes that a change doesn't concern. They are asked for it. */
export interface OtherNodes {
  /** Their names and direct URLs. */
  readonly addresses: Addresses;
  /** The host under which every node reaches this one. */
  hostOf(node: string): string;
}

/**
 * Each function may throw if the system can't do it at this moment. The harness then tries again for a while. So a
 * function that is called again must first look whether the change has happened already.
 */
export interface Membership {
  /** Names of the nodes that belong to the system now, as these nodes see it. */
  members(others: OtherNodes, signal: AbortSignal): Promise<readonly string[]>;
  /** Makes the others remove this node. It still runs, and is stopped afterwards. */
  leave(node: TargetNode, others: OtherNodes, signal: AbortSignal): Promise<void>;
  /**
   * Announces this node to the others. It is started afterwards, with an empty disk, and `start` learns from
   * `options.joins` whom it joins.
   */
  join(node: TargetNode, others: OtherNodes, signal: AbortSignal): Promise<void>;
}

/** See `ready` of `TargetDefinition`. */
export type ReadySign = string | RegExp | Target['ready'];

export interface TargetOption {
  readonly default: string | number | boolean;
  readonly description: string;
  /**
   * The strings that it can be. Another one is refused, so that a misspelt word can't choose another set-up. Absent:
   * any.
   */
  readonly values?: readonly string[];
  /** Other defaults in runs with certain faults, by the name of the nemesis. */
  readonly under?: Readonly<Record<string, string | number | boolean>>;
}

/**
 * Members for any system under test. Domains add their own properties, see `fencing.ts` and `retries.ts` in this
 * folder.
 */
export interface Target extends ClientProperties {
  readonly name: string;
  /** The file that describes it. Absent: it comes with the package. */
  readonly file?: string;
  /** One sentence, for `harness list targets`. */
  readonly description: string;
  /** Files on this machine that nodes need. When nodes run on another machine, the driver copies the files there. */
  readonly files: readonly string[];
  /** The compose project that the nodes are the services of. `compose()` sets it. */
  readonly project?: ComposeProject;
  /** Present if the nodes are the pods of a namespace. `kubernetes()` sets it. */
  readonly cluster?: { readonly without: readonly string[] };
  /** What the compose file says of the life of its services, under all options of the target. `compose()` sets it. */
  services?(options: NonNullable<DeploymentOptions['targetOptions']>): Services;
  /** Small servers in place of outside services, by host name: `{ 'pay.example': standIn({ routes }) }`. */
  readonly standIns?: Readonly<Record<string, StandIn>>;
  /** Options that only this target has. */
  readonly options?: Readonly<Record<string, TargetOption>>;
  /**
   * Run settings that affect this target. Any other setting is rejected, because it would have no effect. Absent: none.
   * A target with a `leader` always accepts `lease`, because faults use it to calculate how long they wait for the next
   * leader.
   */
  readonly settings?: readonly PipelineSetting[];
  /**
   * For each role, a function that makes a node do the work of one request with an effect, but without a trace in the
   * final state. It resolves `true` once the work is done. The harness measures the capacity of a role with it. Leave
   * out roles for which there is no such work.
   */
  readonly work?: Readonly<Record<string, (url: string, signal: AbortSignal) => Promise<boolean>>>;
  nodes(options: DeploymentOptions): readonly TargetNode[];
  /**
   * Roles that `role` calls. The harness opens a proxy for each link between their nodes. With `ports`, every node can
   * call every other.
   */
  calls(role: string): readonly string[];
  /**
   * The ports that the nodes of each role serve. Each node then has an address of its own, the same for all callers, as
   * databases and brokers need it. Absent: one port, whose number the harness chooses, and other addresses for each
   * caller.
   */
  readonly ports?: Readonly<Record<string, Ports>>;
  /**
   * The command that prepares a node before its first start, such as `initdb`. `undefined`: none. Nodes of one role
   * start after all nodes of the roles before it are ready, so a replica can be copied from its primary here.
   */
  prepare?(node: TargetNode, placement: NodePlacement, options: DeploymentOptions): StartCommand | undefined;
  /**
   * Names of versions that nodes can run, oldest first. `start` learns from its options which one a node is to run.
   * Absent: there is only one.
   */
  readonly versions?: readonly string[];
  /** How nodes leave the system and join it again while it runs, for the fault `membership`. Absent: they can't. */
  readonly membership?: Membership;
  /** Role of the nodes that clients send requests to. */
  readonly clientRole: string;
  /** For each operation of a workload, how the client performs it. The form depends on the protocol. */
  readonly requests: Readonly<Record<string, unknown>>;
  /** The same for workloads with an interface of their own. */
  readonly requestsByWorkload?: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  start(node: TargetNode, placement: NodePlacement, options: DeploymentOptions): StartCommand;
  /** Resolves `true` once the node is ready for work. */
  ready(node: TargetNode, url: string, signal: AbortSignal): Promise<boolean>;
  /** What the definition gives as `ready` of this role. For a pattern and for `exit`, `ready` always says yes. */
  signOf?(role: string): ReadySign | undefined;
  /** How long nodes may take to become ready, in milliseconds. Default: 30 s. */
  readonly readyWithinMs?: number;
  /**
   * Derives `kind`, `key` and `step` of a `TrafficRecord` from a request. Absent: faults can't be limited to requests
   * of one kind.
   */
  readonly classify?: Classify;
  readonly headerNames?: Partial<HeaderNames>;
  /** Converts a line that a node printed to a structured record. `undefined` when no checker needs the line. */
  parseLog(node: string, line: string): LogRecord | undefined;
  /** Path at which nodes expose metrics in the Prometheus text format. Absent: the harness reads no metrics. */
  readonly metricsPath?: string;
  /**
   * The time that a node's own clock shows, in milliseconds since 1970. It proves `clock-skew` if there is no
   * `nodeFaults`. Absent or `undefined`: the header `Date` of the node's responses shows it.
   */
  clock?(node: TargetNode, url: string, signal: AbortSignal): Promise<number | undefined>;
  /** The switch that breaks the clocks and disks of nodes. Absent: the driver breaks them from outside, if it can. */
  nodeFaults?(addresses: Addresses, faultKey: string): NodeFaultSwitch;
  /**
   * The isolation level that its transactions promise, as `harness check --isolation` names it. Default: what its
   * client asks for, else the strongest.
   */
  readonly isolation?: string;
  /**
   * What a queue or a log promises. Default: `exactly-once`. Brokers that deliver again after a failure promise
   * `at-least-once`.
   */
  readonly delivers?: 'exactly-once' | 'at-least-once';
  /**
   * A poll of a log may find nothing although there is more, as at a leader of Kafka that was replaced and doesn't know
   * it yet. Default: it may not.
   */
  readonly readsMayLag?: boolean;
  /**
   * What the code of the system or of its clients must say at least once, with `sometimes`. Absent: only what it says
   * counts.
   */
  readonly sometimes?: readonly string[];
  /**
   * The system's longest timer, for journeys: what has not happened after so long without work never will. Default: 25
   * s.
   */
  readonly horizon?: Duration;
  /** How the names of requests begin that are no work of a customer, and too rare to be seen in the idle system. */
  readonly background?: readonly string[];
  /** Role of the nodes that store the data. */
  readonly replicaRole: string;
  /** The current leader and its fencing token. Absent: the target has no leader, or can't be asked for it. */
  leader?(
    addresses: Addresses,
    signal: AbortSignal,
  ): Promise<{ readonly node: string; readonly token: number } | undefined>;
  /**
   * Tries before the load what the run needs at its end, such as queries. If it keeps throwing, the run ends at once,
   * with that error.
   */
  preflight?(addresses: Addresses, signal: AbortSignal): Promise<unknown>;
  /**
   * Describes unfinished work, for example orders in progress or unread events. `undefined` once the target is quiet.
   */
  unrest(addresses: Addresses, signal: AbortSignal): Promise<string | undefined>;
  /**
   * Selects keys from the traffic of the run. The final state must contain the copy of each of them on every replica.
   */
  keysOfInterest(traffic: readonly TrafficRecord[]): readonly string[];
  /**
   * Reads the final state once the target is quiet. Absent: only the operations of clients are judged. After an
   * interruption the target may still be busy, but the final state must show one moment. So read the orders first and
   * again at the end, and repeat everything if they have changed.
   */
  finalReads?(
    addresses: Addresses,
    keys: readonly string[],
    options: DeploymentOptions,
    signal: AbortSignal,
  ): Promise<object>;
}
