/** Thread dumps of the runtimes that load no hook. See docs/guides/findings.md#lines-of-code. */

export type Runtime = 'jvm' | 'go';

export interface StackReader {
  readonly runtime: Runtime;
  /**
   * Resolves with the stacks of all threads of the JVM. Go prints them into the node's log instead, and the node is
   * down afterwards, as after `kill`.
   */
  dump(): Promise<string>;
  close(): Promise<void>;
}
