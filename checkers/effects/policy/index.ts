/** What people have said, and evidence alone does not: their rulings, known libraries, and lists of names. */

export { type FrameworkTable, frameworkTableNamed, frameworkTableWith } from './frameworks.ts';
export { isDeadJob, libraryOf, libraryOfRow, listsDoneJobs, sweepOf, withoutLibraryData } from './libraries.ts';
export * from './names.ts';
export { acceptanceOf, entryFor, hiddenKindOf, type Ruled, type Rulings } from './rulings.ts';
