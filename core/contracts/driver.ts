/**
 * What a driver can do. The verbs (start, stop, pause and so on) are the same for processes, containers and SSH hosts.
 * Repeating a verb does no harm, and each verb gives up after a deadline of its own.
 */

import type { Socket } from 'node:net';
import type { Attaching } from './found.ts';
import type { Hooks } from './hooks.ts';
import type { Arrival, Callee } from './links.ts';
import type { Outside } from './outside.ts';
import type { ServiceFiles, ServiceHost } from './service-host.ts';
import type { SqliteFile } from './sqlite-files.ts';
import type { StackReader } from './stacks.ts';
import type { Volume } from './volumes.ts';

export interface NodeSpec {
  readonly name: string;
  readonly role: string;
  /** The command: an executable, then its arguments. */
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** Port the node listens on, on its own host. */
  readonly port: number;
  /** For a service that runs as a process. Absent: all its processes get SIGTERM. */
  readonly stop?: StopPolicy;
}

/** How a container is stopped: its main process gets `signal`, and whatever still runs after `graceMs` is killed. */
export interface StopPolicy {
  /** Such as `SIGTERM`. */
  readonly signal: string;
  readonly graceMs: number;
  /** In its container, no init process would come before the main process. */
  readonly isPid1?: boolean;
}

export type NodeState = 'running' | 'paused' | 'exited' | 'absent';

export interface NodeStatus {
  readonly state: NodeState;
  readonly pid?: number;
  /** Exit code or signal name of the last exit. Absent while the node has not exited. */
  readonly exit?: string;
  /** What the health check of its container says. Absent: the driver runs none. */
  readonly health?: 'starting' | 'healthy' | 'unhealthy';
}

/** A link to cut. `request` drops everything on it, requests and responses. `response` drops only the responses. */
export interface EdgeCut {
  readonly from: string;
  readonly to: string;
  readonly half: 'request' | 'response';
}

export interface NetworkCut {
  /** Number of packets dropped so far, without those of nodes that are paused or down at the moment. */
  droppedPackets(): Promise<number>;
  /** Restores the links. Calling it twice does no harm. */
  heal(): Promise<void>;
}

/** Cuts links inside the nodes' own networks, for faults below HTTP. */
export interface NodeNetwork {
  /** Cuts these links, as far as they exist. If that fails, it rejects and leaves no link cut. */
  cut(edges: readonly EdgeCut[]): Promise<NetworkCut>;
  /** Loses a share of the packets that go from one node to another, from 0 to 1. Absent: not possible there. */
  lose?(pairs: readonly NodePair[], share: number): Promise<PacketLoss>;
}

export interface NodePair {
  readonly from: string;
  readonly to: string;
}

export interface PacketLoss {
  /** Numbers of packets so far. `sent` includes those that were lost. */
  packets(): Promise<{ readonly sent: number; readonly lost: number }>;
  /** Calling it twice does no harm. */
  heal(): Promise<void>;
}

/** A part of a node's machine that faults can break, whatever program the node runs. */
export type MachinePart = 'disk' | 'disk-speed' | 'clock' | 'network';

/**
 * What the harness saw on a node's disk after a power failure. It had written one file and synced it, and another
 * without syncing it.
 */
export interface PowerLoss {
  readonly keptSynced: boolean;
  readonly lostUnsynced: boolean;
}

/** Disks of the nodes' own. */
export interface NodeDisks {
  /** Kills the node. Its disk keeps only what was synced, or what the system had written by itself. */
  losePower(node: string): Promise<PowerLoss>;
  /** Takes all room that is left on a node's disk. */
  fill(node: string): Promise<FullDisk>;
  /** Lets only so many writes a second reach a node's disk. */
  slowDown(node: string, writesPerSecond: number): Promise<SlowDisk>;
}

export interface SlowDisk {
  /** How long a write of the harness to this disk takes until it is synced, milliseconds. */
  syncMs(): Promise<number>;
  /** Calling it twice does no harm. */
  speedUp(): Promise<void>;
}

export interface FullDisk {
  /** Tries to write to the disk. Returns false if it had no room for that. */
  hasRoom(): boolean;
  /** How often the node reported since then, in its log, that its disk is full. */
  complaints(): number;
  /** Gives the room back. Calling it twice does no harm. */
  giveBack(): void;
}

/** Wall clocks of the nodes' own. */
export interface NodeClocks {
  /** How far a node's clock is ahead of the machine's from now on. The node notices within a second, if it can. */
  set(node: string, offsetMs: number): void;
}

export interface Driver {
  readonly name: string;
  /** Sends the node's stop signal, by default SIGTERM, and SIGKILL if the node still runs after the grace period. */
  stop(node: string): Promise<void>;
  /**
   * During `stop`: has the node got its signal, does it still run, and do all its threads wait for something other than
   * the CPU or the disk? Absent: the driver can't tell.
   */
  isDraining?(node: string): Promise<boolean>;
  /** Does a thread of the node run at this moment, or wait for the CPU or the disk? Absent: the driver can't tell. */
  isComputing?(node: string): Promise<boolean>;
  kill(node: string): Promise<void>;
  /** Stops the node if it runs, and starts it again with the same data directory. */
  restart(node: string): Promise<void>;
  pause(node: string): Promise<void>;
  resume(node: string): Promise<void>;
  status(node: string): Promise<NodeStatus>;
  /** Brings the node's log in the run directory up to date. Absent: it always is. */
  collectLog?(node: string): Promise<void>;
  /**
   * Present if something else starts nodes again, so that `restart` only waits. It tells how long that may take after
   * the next kill, and at worst.
   */
  readonly restartsNodes?: { readonly expectedMs: number; readonly longestMs: number };
  /** This verb is impossible for the node, or would cost its data. So only a user may choose it, and no random draw. */
  spares?(node: string, verb: 'pause' | 'kill' | 'stop'): boolean;
  /** The volumes of these running nodes. Only the services of a compose file have any. Absent: none can be read. */
  openVolumes?(nodes: readonly string[]): Promise<readonly Volume[]>;
  /** Searches for the databases of SQLite of the nodes whose volumes were opened. */
  findSqlite?(nodes: readonly string[]): Promise<readonly SqliteFile[]>;
  /** `undefined`: the node runs neither the JVM nor Go. Only a driver that has started its nodes may have it. */
  openStacks?(node: string): Promise<StackReader | undefined>;
  /** Present only if each node has a network of its own. */
  readonly network?: NodeNetwork | undefined;
  /** Present only in runs with a fault that breaks the disks of any program. */
  readonly disks?: NodeDisks | undefined;
  /** Present only in runs with a fault that breaks the clocks of any program. */
  readonly clocks?: NodeClocks | undefined;
  /**
   * Stops every node this driver started, and removes or undoes everything it made or changed. Returns what it could
   * not clean up.
   */
  dispose(): Promise<readonly string[]>;
}

/** Numbers of the ports that a node serves, by name. The first is its main port. */
export type NodePorts = Readonly<Record<string, number>>;

export interface Preparation {
  readonly nodes: readonly {
    readonly name: string;
    readonly role: string;
    /** Absent: one port, whose number the driver chooses. */
    readonly ports?: NodePorts;
  }[];
  /** Files of this machine that the nodes need on their hosts. */
  readonly files: readonly string[];
  /** Nodes on this machine never run as root. */
  readonly asOrdinaryUser?: boolean;
  /** Present if the nodes are the services of a compose file. */
  readonly services?: ServicesPreparation | undefined;
  /** Has an effect only where nodes have networks of their own. */
  readonly outside?: Outside;
  /** Tells the user something that the verdict repeats, until the driver has been disposed. */
  readonly remark?: ((text: string) => void) | undefined;
}

export interface ServicesPreparation {
  /** By node. */
  readonly hosts: ReadonlyMap<string, ServiceHost>;
  /** Where the files of the project are. */
  readonly directories: readonly string[];
  readonly files: ServiceFiles;
  /** It may be inside the project, but changes there are not the services'. */
  readonly runsDirectory: string;
}

/**
 * Where a node will run. It is known before the first node starts, because each node is started with the URLs of the
 * others.
 */
export interface NodePlace {
  /** The address the node listens on, as seen on its own host. */
  readonly host: string;
  readonly port: number;
  /** All ports, if the target names them. */
  readonly ports?: NodePorts;
  /** The node's own directory. It survives a restart. */
  readonly dataDirectory: string;
  /** The Node.js executable on the node's host. */
  readonly nodeExecutable: string;
  /** Translates a path from `Preparation.files` to the path on the node's host. */
  pathOf(file: string): string;
  readonly reachedAt: NodeAddress;
  /** Present for a container among processes. Proxies reach it by this, and not at `host`. */
  readonly relayed?: RelayedNode | undefined;
}

/** The address at which the harness reaches a node. Its proxies and health checks connect to it. */
export interface NodeAddress {
  readonly host: string;
  readonly port: number;
}

/** A node that the harness reaches through a relay. */
export interface RelayedNode {
  /** The host names under which other nodes reach it. */
  readonly names: readonly string[];
  readonly addresses: readonly string[];
  /** The ports that its image exposes. */
  readonly exposed: readonly number[];
  /** Its ports, by the ports of this machine that are to lead there. */
  readonly published: ReadonlyMap<number, number>;
  /** For calls of the harness's clients. */
  calleeAt(port: number): Callee;
  /** A listener of this machine that leads to the port past the proxies. It is open while the port is. */
  openDoor(port: number): Promise<NodeAddress>;
  listeningPorts(): Promise<readonly number[]>;
}

export interface NodeExit {
  /** The process id on the node's host. */
  readonly pid: number;
  /** The exit code or the signal's name, as in `NodeStatus.exit`. */
  readonly exit: string;
  /** True when the driver was asked to end the node. */
  readonly expected: boolean;
  /** It ended by itself, and its restart policy starts it again. */
  readonly restarts?: true;
}

/** A driver that also reports when a node exits, and when it can't reach its nodes any more. */
export interface WatchedDriver extends Driver {
  /**
   * Calls the listener whenever a node's process has exited. If the exit was unexpected, the node's log is in the run
   * directory by then. Returns a function that removes the listener.
   */
  onExit(listener: (node: string, exit: NodeExit) => void): () => void;
  /**
   * Calls the listener when the driver can't reach the container engine or host that runs the nodes. What the harness
   * observes after that says nothing about the target, so the run must not get a verdict. Returns a function that
   * removes the listener.
   */
  onLost(listener: (reason: Error) => void): () => void;
}

/** Redirects what nodes send each other through proxies, although they were started without the harness. */
export interface NatRedirects {
  /** Where the proxies reach this port of a node at the moment. It can change when the node is restarted. */
  addressOf(node: string, port: number): NodeAddress;
  /** The address of this machine on which proxies listen for this node. */
  listenHost(node: string): string;
  /** Connections that are open already are reset, so that nodes open new ones. */
  redirect(routes: readonly ProxyRoute[]): Promise<void>;
}

/**
 * A driver for nodes that run already. It starts none of them, and they keep running after the run. They reach each
 * other directly, unless a fault acts on what they send.
 */
export interface AttachedDriver extends WatchedDriver {
  /**
   * Is called once. If the running nodes are not exactly these, changes nothing and throws an `InfrastructureError`
   * that says what to do.
   */
  attach(nodes: Preparation['nodes'], attaching: Attaching): Promise<ReadonlyMap<string, NodeAddress>>;
  /** Present if the harness reaches all nodes through relays. `attach` fills it. */
  readonly relayed?: ReadonlyMap<string, RelayedNode>;
  /** Since `relayCalls`: the hosts that nodes have called, and that are no nodes. Absent: it can't tell. */
  calledOutside?(): Promise<readonly NodePair[]>;
  /** By node, the logins of databases that only the running node knows. */
  readonly variables?: ReadonlyMap<string, Readonly<Record<string, string>>>;
  /** Is called after `attach`. `undefined`: the harness lacks the rights for that, and must use `relayCalls`. */
  openRedirects(): Promise<NatRedirects | undefined>;
  /** Hands over every new connection between nodes. Those that are open already are reset. */
  relayCalls(arrive: (arrival: Arrival) => void): Promise<void>;
}

/** Leads the connections of one node to one port of another through a proxy. */
export interface ProxyRoute {
  readonly from: string;
  readonly to: string;
  readonly port: number;
  readonly proxyPort: number;
}

/** Leads the connections of one node to a stand-in through a proxy. Without a `port`: to all that no other names. */
export type StandInRoute = Omit<ProxyRoute, 'port'> & { readonly port?: number };

/** A connection to a port that no `ProxyRoute` names. */
export type UnlistedCall = Omit<ProxyRoute, 'proxyPort'>;

/** Each node has one address, under which all others reach it. */
export interface OwnAddresses {
  /** The host that the other nodes call. */
  nameOf(node: string): string;
  /** The address from which a proxy calls on behalf of a node. Absent: that of the harness. */
  calledFrom?(node: string): string;
  /**
   * Redirects callers to their proxies. Is called once, before any node starts. Absent: the harness must listen at the
   * address of each node itself.
   */
  redirect?(routes: readonly ProxyRoute[], toStandIns?: readonly StandInRoute[]): Promise<void>;
  /**
   * Hands over the callers of all other open ports, paused. Is called once, after `redirect`. Resolves with `false` if
   * the kernel can't do that. Present only for the services of a compose file.
   */
  redirectUnlisted?(
    listed: readonly ProxyRoute[],
    accept: (call: UnlistedCall, caller: Socket) => void,
  ): Promise<boolean>;
  /**
   * Listens outside the run's networks until the run ends, and hands over the callers, paused. Rejects with the
   * system's code as its message. Present only for the services of a compose file.
   */
  publish?(address: NodeAddress, accept: (caller: Socket) => void): Promise<void>;
  /** Likewise at `::1` in the network of a node. Does nothing where the kernel has no IPv6. */
  listenBeside?(node: string, ports: readonly number[], accept: (caller: Socket, port: number) => void): Promise<void>;
  /** Says where a further port of `localhost` leads for a process of an application. The last call wins. */
  routeLocalhost?(node: string, port: number, route: LocalhostRoute): Promise<void>;
  /** The words that start a command which sees files and Unix sockets as the nodes do. */
  readonly enterView?: readonly string[];
  /** Where the harness finds what the nodes have at this real path. */
  readonly inView?: (file: string) => string;
  /** Where the node listens for TCP. Present only if each node has a network of its own. */
  listenersOf?(node: string): readonly NodeAddress[];
  /** The ports of localhost that have refused a process of an application. Without a node: a test command. */
  refusedPortsOf?(node?: string): Promise<readonly number[]>;
  /** The node that has opened this connection, given as the harness sees it; `undefined` if it is gone already. */
  callerAt(connection: AcceptedConnection): Promise<string | undefined>;
}

export interface AcceptedConnection {
  readonly remotePort?: number | undefined;
  readonly localAddress?: string | undefined;
  readonly localPort?: number | undefined;
}

/** A driver that deploys the target: it decides where nodes run, and starts them. */
export interface RunDriver extends WatchedDriver {
  /**
   * Is called once, before any node starts. Throws an `InfrastructureError` that says what to do when the nodes can't
   * run there.
   */
  prepare(wanted: Preparation): Promise<ReadonlyMap<string, NodePlace>>;
  /** The address of this machine on which proxies listen for requests from this node. */
  listenHost(node: string): string;
  /** The URL under which a node reaches a listener of the harness, such as the proxy to another node. */
  urlFrom(node: string, listener: { readonly host: string; readonly port: number }, callee: string): Promise<string>;
  /** Present if the stores of an application are containers. This starts them, in place of `run` and `start`. */
  readonly containers?: ProjectDriver;
  /** Nodes can read the files of this machine. */
  readonly sharesFiles?: true;
  /** Nodes can have addresses of their own. */
  readonly givesAddresses?: true | undefined;
  /** Known once the nodes have their places. Absent: each node is told other addresses, those of its own proxies. */
  readonly addresses?: OwnAddresses | undefined;
  /**
   * Creates the node if need be, and starts it. Resolves once its process runs, which can be before the node is ready.
   */
  start(node: NodeSpec): Promise<void>;
  /** Deletes everything in the data directory of a node that is down. Absent: not possible there. */
  emptyDisk?(node: string): Promise<void>;
  /** Runs a command to its end where the node will run. Throws when it fails. Absent: not possible there. */
  run?(node: NodeSpec): Promise<void>;
  /** Runs a command beside a node that was started, with its network and variables. Absent: not possible there. */
  exec?(node: string, argv: readonly string[], signal: AbortSignal): Promise<CommandResult>;
}

export interface CommandResult {
  /** As in `NodeStatus.exit`. */
  readonly exit: string;
  /** The end of what it printed. */
  readonly output: string;
}

export interface ProjectStart {
  /** The nodes that the target expects. */
  readonly nodes: readonly string[];
  readonly variables: Readonly<Record<string, string>>;
  readonly signal: AbortSignal;
  readonly outside?: Outside;
  /** The certificate of the authority behind the stand-ins, as PEM. */
  readonly ca?: string | undefined;
  readonly hooks?: Hooks | undefined;
  /** Gets every TCP connection to a node or a stand-in. */
  arrive(arrival: Arrival): void;
}

/** To a proxy, or to the node's own listener, which proxies can then reach too. `listensAt`: see `listenersOf`. */
export type LocalhostRoute = { readonly proxy: NodeAddress } | { readonly listensAt: string };

/** A driver that lets compose start the nodes. Both functions throw an `InfrastructureError` that says what to do. */
export interface ProjectDriver extends WatchedDriver {
  /**
   * Builds the images, and makes the networks and their relays. No node runs yet. Nodes without a network are absent.
   */
  createProject(start: ProjectStart): Promise<ReadonlyMap<string, RelayedNode>>;
  /**
   * Resolves once all nodes were started, which for some means that others are healthy or have ended. `only`: starts
   * these nodes, and neither starts nor awaits any other.
   */
  up(signal: AbortSignal, timeoutMs: number, only?: readonly string[]): Promise<void>;
  /** Runs the health check of a node now, unless the engine soon will. */
  passesHealthCheck?(node: string): Promise<boolean>;
}
