/** A compose project, as `compose()` describes it to whatever starts it. */

import type { RelayedNode, WatchedDriver } from './driver.ts';
import type { Arrival } from './links.ts';
import type { Outside } from './outside.ts';
import type { ServiceFiles, ServiceHost } from './service-host.ts';

export interface ComposeProject {
  /** Absolute paths, in the order in which compose merges them. */
  readonly files: readonly string[];
  /** The profiles that are switched on. */
  readonly profiles: readonly string[];
  /** Services that the run leaves out. */
  readonly without: readonly string[];
  /** Hosts outside the project that its containers may call. */
  readonly outside: readonly string[];
  /** Absolute paths that containers get as they are, and not as copies. */
  readonly mountAsIs: readonly string[];
  /** By service, in place of what the files say. */
  readonly replicas?: Readonly<Record<string, number>>;
  /** Present if some nodes are commands that no compose file has. `plan`: what starts, for people. */
  readonly application?: { readonly directory: string; readonly plan: readonly string[] };
  /** The variables that these options of the target set. They win over the environment. */
  variablesOf(options: Readonly<Record<string, string | number | boolean>>): Readonly<Record<string, string>>;
  /** By node. Only for nodes that are processes: with an engine, compose reads this itself. */
  hostsOf?(options: Readonly<Record<string, string | number | boolean>>): ReadonlyMap<string, ServiceHost>;
  /** Likewise. */
  filesOf?(options: Readonly<Record<string, string | number | boolean>>): ServiceFiles;
}

export interface ProjectStart {
  /** The nodes that the target expects. */
  readonly nodes: readonly string[];
  readonly variables: Readonly<Record<string, string>>;
  readonly signal: AbortSignal;
  readonly outside?: Outside;
  /** The certificate of the authority behind the stand-ins, as PEM. */
  readonly ca?: string | undefined;
  /** Gets every TCP connection to a node or a stand-in. */
  arrive(arrival: Arrival): void;
}

/** A driver that lets compose start the nodes. Both functions throw an `InfrastructureError` that says what to do. */
export interface ProjectDriver extends WatchedDriver {
  /**
   * Builds the images, and makes the networks and their relays. No node runs yet. Nodes without a network are absent.
   */
  createProject(start: ProjectStart): Promise<ReadonlyMap<string, RelayedNode>>;
  /** Resolves once all nodes were started, which for some means that others are healthy or have ended. */
  up(signal: AbortSignal, timeoutMs: number): Promise<void>;
  /** Runs the health check of a node now, unless the engine soon will. */
  passesHealthCheck?(node: string): Promise<boolean>;
}
