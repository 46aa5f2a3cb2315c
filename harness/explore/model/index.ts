/** What the other folders pass each other: plain data, and how it is printed. */

export type { Change } from './change.ts';
export { RequestNames, withoutCodes } from './codes.ts';
export { digestOf } from './digest.ts';
export { type Effect, isOutside, linesOf, minus } from './effect.ts';
export { briefly, cellsIn, columnsBetween, headOf, pairsOf, tableOf, withCells } from './lines.ts';
export { type ExploreOptions, exploreOptionsSchema } from './options.ts';
