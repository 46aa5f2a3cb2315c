/**
 * A target as a user writes it in a file. Many properties are optional, and some have a shorter form than in `Target`.
 */
import type { ClientProperties } from '../workloads/index.ts';
import type { DeploymentOptions, NodePlacement, ReadySign, StartCommand, Target, TargetNode } from './target.ts';

type OptionValue = string | number | boolean;

/** Settings of a run that `start` can pass to the nodes. */
export interface StartOptions extends DeploymentOptions {
  /** All of the target's own options, with defaults for those that the user did not set. */
  readonly targetOptions: Readonly<Record<string, OptionValue>>;
}

/** A command without its environment has an empty one. */
export interface GivenCommand extends Omit<StartCommand, 'env'> {
  readonly env?: StartCommand['env'];
}

type Described =
  | 'name'
  | 'file'
  | 'requestsByWorkload'
  | 'description'
  | 'nodes'
  | 'calls'
  | 'clientRole'
  | 'start'
  | 'prepare'
  | 'ready'
  | 'signOf'
  | keyof ClientProperties;

/**
 * Properties that are not described here are described in `Target`. A run that needs a missing property is refused
 * before anything starts.
 */
export interface TargetDefinition<Session = unknown>
  extends Partial<Omit<Target, Described>>,
    ClientProperties<Session> {
  readonly name: string;
  /** One sentence. */
  readonly description?: string;
  /**
   * The number of nodes of each role (their names are then `store-1`, `store-2`, …), or a function that returns the
   * nodes.
   */
  readonly nodes: Readonly<Record<string, number>> | ((options: DeploymentOptions) => readonly TargetNode[]);
  /**
   * Role of the nodes that clients call. Also the default of `replicaRole`. Can be left out if there is only one role.
   */
  readonly clientRole?: string;
  /**
   * The command that starts a node. The node must listen on `placement.port`, and use only `placement.peers(role)` to
   * reach its peers.
   */
  start(node: TargetNode, placement: NodePlacement, options: StartOptions): GivenCommand;
  /** See `Target`. */
  prepare?(node: TargetNode, placement: NodePlacement, options: StartOptions): GivenCommand | undefined;
  /** For each role, the roles that its nodes call. Absent: nodes don't call each other. */
  readonly calls?: Readonly<Record<string, readonly string[]>> | ((role: string) => readonly string[]);
  /**
   * Path that responds with a 2xx status once the node is ready; or `tcp`: the node is ready once it accepts
   * connections; or a pattern that a line of its log then matches; or `exit` for a job of a compose file. Absent: once
   * it responds to any HTTP request, or accepts connections if its main port has another protocol. It can also be given
   * by role.
   */
  readonly ready?: ReadySign | Readonly<Record<string, ReadySign>>;
}
