/** What a run under load made of its plan of faults: the table of seams by nemeses, and the four proofs. */
export { proofMarks, proofsIn } from './proofs.ts';
export { cellText, coverageIn, scopeOf } from './table.ts';
export { coverageLines, proofLines } from './text.ts';
