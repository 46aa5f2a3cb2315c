/** A compose project, as `compose()` describes it to whatever starts it. */

import type { PublishedPort, ServiceFiles, ServiceHost } from './service-host.ts';

/** The commands of a project that no compose file has. */
export interface Application {
  readonly directory: string;
  /** That directory, and the folders outside it in which its commands run. */
  readonly folders: readonly string[];
  /** What starts, for people. */
  readonly plan: readonly string[];
  /** The nodes that are never containers. */
  readonly processes: readonly string[];
  /** Their roles. */
  readonly roles: readonly string[];
  /** The stores that only its variables name, as containers. */
  readonly stores: readonly AddedStore[];
  /** Each set that it may read. */
  readonly variables: readonly Readonly<Record<string, string>>[];
  /** With the scripts that they call. Only for reading. */
  readonly commands: string;
  /** A script that names the port of its node, so that the node can't be given another. */
  readonly immovable: string | undefined;
  /** See `ApplicationOptions`. */
  readonly mayReach: readonly string[];
  /** Nothing names the port that customers call, so it is the usual one of the framework. */
  readonly isPortGuessed?: boolean;
  readonly absent?: readonly AbsentService[];
}

/** A service of the compose file that the run doesn't start. */
export interface AbsentService {
  readonly name: string;
  /** Those that it publishes. */
  readonly ports: readonly number[];
  /** The profiles with which it would start, its own last. Empty: it is left out. */
  readonly profiles: readonly string[];
  /** It is a store or the like, and no part of the application. */
  readonly isBacking: boolean;
}

export interface AddedStore {
  readonly name: string;
  /** As in a compose file, without `ports`. */
  readonly keys: object;
}

export interface ComposeProject {
  /** Absolute paths, in the order in which compose merges them. */
  readonly files: readonly string[];
  /** The profiles that are switched on. */
  readonly profiles: readonly string[];
  /**
   * In this directory and with these variables, `docker compose` reads those files, profiles and their `.env` files.
   */
  readonly invocation: { readonly directory: string; readonly variables: Readonly<Record<string, string>> };
  /** Services that the run leaves out. */
  readonly without: readonly string[];
  /** Hosts outside the project that its containers may call. */
  readonly outside: readonly string[];
  /** Absolute paths that containers get as they are, and not as copies. */
  readonly mountAsIs: readonly string[];
  /** By service, in place of what the files say. */
  readonly replicas?: Readonly<Record<string, number>>;
  /** The nodes that exist only because of `--scale`, or as the successor in a pause. */
  readonly addedNodes?: readonly string[];
  readonly application?: Application;
  /** See `ComposeOptions`. */
  readonly mayReach?: readonly string[];
  /** A shell command that fills the stores before the other services start. */
  readonly prepare?: { readonly command: string; readonly directory: string; readonly stores: readonly string[] };
  /** The variables that these options of the target set. They win over the environment. */
  variablesOf(options: Readonly<Record<string, string | number | boolean>>): Readonly<Record<string, string>>;
  /** Where tests read the Mailpit or MailHog that the run leaves out. */
  inboxesOf?(
    options: Readonly<Record<string, string | number | boolean>>,
  ): readonly (PublishedPort & { readonly isMailHog: boolean })[];
  /** The mail servers of the compose file that offer no login. Their stand-ins must not offer one either. */
  withoutSmtpLogin?(options: Readonly<Record<string, string | number | boolean>>): readonly string[];
  /** By node. Only for nodes that are processes: with an engine, compose reads this itself. */
  hostsOf?(
    options: Readonly<Record<string, string | number | boolean>>,
    scale?: ComposeProject['replicas'],
  ): ReadonlyMap<string, ServiceHost>;
  /** Likewise. */
  filesOf?(options: Readonly<Record<string, string | number | boolean>>): ServiceFiles;
}
