/** What is explored: journeys in code, a command, or the customers that a workload brings. */

export { prepareSource } from './choose.ts';
export { codeSource } from './code.ts';
export { toldBy } from './command.ts';
export { execute } from './execute.ts';
export { noticesOnGuessedTarget } from './guesses.ts';
export type { Reads } from './reads.ts';
export type { Customer, JourneySource, OpenSource, Visit } from './source.ts';
