/** Does what the log says is due, from the first trial to the last confirmation. */

export { Explorer, type ExplorerOptions } from './explorer.ts';
export type { Repeat } from './trial-runner.ts';
