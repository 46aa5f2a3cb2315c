/** What people have said, and evidence alone does not: the accept file, known libraries, and lists of names. */

export {
  addRuling,
  journeysRuledIn,
  usualAcceptFile,
} from './accept-file.ts';
export { type FrameworkTable, frameworkTableNamed, frameworkTableWith } from './frameworks.ts';
export type { KnownEndings } from './known.ts';
export { withoutKnown } from './known.ts';
export { knownFileOf, readKnown, recordKnown } from './known-file.ts';
export { isDeadJob, libraryOf, libraryOfRow, listsDoneJobs, sweepOf, withoutLibraryData } from './libraries.ts';
export * from './names.ts';
export { readRulings } from './read-rulings.ts';
export { acceptanceOf, entryFor, hiddenKindOf, type Ruled, type Rulings } from './rulings.ts';
