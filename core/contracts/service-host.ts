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
