/** The files in which a team rules on findings: the accept file, and the file of known ones. */
export {
  addRuling,
  journeysRuledIn,
  usualAcceptFile,
} from './accept-file.ts';
export type { KnownEndings } from './known.ts';
export { withoutKnown } from './known.ts';
export { knownFileOf, readKnown, recordKnown } from './known-file.ts';
export { readRulings } from './read-rulings.ts';
