/** The course of an exploration: which attempts are made, from the first trial to the last confirmation. */
export { Explorer, type ExplorerOptions } from './explorer.ts';
