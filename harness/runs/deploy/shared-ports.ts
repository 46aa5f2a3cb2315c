/** The published ports of a compose file, where several copies of the system share the machine. */
export interface PublishedPorts {
  /** Another copy has them. Networks of the run's own get them all the same. */
  readonly areLeftOut: boolean;
  /** Gets each port that is called. */
  readonly used: Set<number>;
}
