/** What the other folders pass each other: plain data, and how it is printed. */

export * from './answers.ts';
export type { Author, Change, Cursor, Epoch, Runs } from './change.ts';
export { RequestNames, withoutActions, withoutCodes, withoutScripts } from './codes.ts';
export { digestOf, wordOf } from './digest.ts';
export * from './effect.ts';
export * from './formula.ts';
export { asShown, lineOf, linesOf, parseLine } from './lines.ts';
export * from './parts.ts';
export * from './roles.ts';
