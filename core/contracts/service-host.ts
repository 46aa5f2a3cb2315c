/** What a service that runs as a process needs of its machine. */

/** How a service is called, beside its name and its ports. */
export interface ServiceHost {
  readonly hostname?: string;
  /** Further names under which all services find it. */
  readonly aliases: readonly string[];
  /** Names under which only this service finds others. */
  readonly links: readonly { readonly alias: string; readonly service: string }[];
  readonly published: readonly PublishedPort[];
  /**
   * For a program that expects its peers on `localhost`: their ports and its own, with the node or stand-in of each.
   */
  readonly loopback?: readonly (PublishedPort & { readonly to: string })[];
}

/** A TCP port on the machine's loopback that leads to the port `target` of a service. */
export interface PublishedPort {
  readonly host: string;
  readonly port: number;
  readonly target: number;
}

/** The files and folders of this machine that the services of a project use, as absolute paths. */
export interface ServiceFiles {
  /** The sources of all bind mounts. */
  readonly mounted: readonly string[];
  /** The folders in which services run, and the sources that are not mounted read-only. */
  readonly writable: readonly string[];
  /** The folders that stand for the mounts to which services may write. */
  readonly volumes?: readonly ServiceVolume[];
  /** Services write to a view of those, and change no other file either. */
  readonly arePrivate: boolean;
  /** The user wants services to change these. */
  readonly asIs: readonly string[];
}

export interface ServiceVolume {
  readonly node: string;
  /** Its path in the container. */
  readonly target: string;
  /** It need not exist yet. */
  readonly folder: string;
}
