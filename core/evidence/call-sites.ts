/** Where in the application's code a request is sent. See docs/guides/findings.md#lines-of-code. */

/** One line of source code. It is there to be shown: no name, id, comparison or verdict depends on it. */
export interface CallSite {
  /** Relative to the directory in which the harness ran, with slashes: `src/orders.ts`, `node_modules/x/index.js`. */
  readonly file: string;
  /** From 1. */
  readonly line: number;
  readonly function?: string;
  /** The file belongs to an installed package. */
  readonly isLibrary?: true;
  /** The lines around it. Secrets are masked, and long lines are cut. */
  readonly excerpt?: { readonly firstLine: number; readonly lines: readonly string[] };
}
