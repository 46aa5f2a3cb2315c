/** A compose project, as `compose()` describes it to whatever starts it. */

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
  /** The variables that these options of the target set. They win over the environment. */
  variablesOf(options: Readonly<Record<string, string | number | boolean>>): Readonly<Record<string, string>>;
  /** By service. Only for nodes that are processes: with an engine, compose reads this itself. */
  hostsOf?(options: Readonly<Record<string, string | number | boolean>>): ReadonlyMap<string, ServiceHost>;
}

/** How a service is called, beside its name and its ports. */
export interface ServiceHost {
  readonly hostname?: string;
  /** Further names under which all services find it. */
  readonly aliases: readonly string[];
  /** Names under which only this service finds others. */
  readonly links: readonly { readonly alias: string; readonly service: string }[];
  readonly published: readonly PublishedPort[];
}

/** A TCP port on the machine's loopback that leads to the port `target` of a service. */
export interface PublishedPort {
  readonly host: string;
  readonly port: number;
  readonly target: number;
}
