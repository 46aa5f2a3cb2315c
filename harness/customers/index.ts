/** What is explored: journeys in code, a command, or the customers that a workload brings. */

export { sourceOf } from './choose.ts';
export { codeSource } from './code.ts';
export { kindOfForm, stepOfCopy, toldBy } from './command/index.ts';
export { execute } from './execute.ts';
export type { Reads } from './reads.ts';
export type { Arrival, Customer, EndOfAside, JourneySource, OpenSource, Visit } from './source.ts';
