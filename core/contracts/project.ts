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
}
