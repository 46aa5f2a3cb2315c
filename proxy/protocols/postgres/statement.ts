/** What a statement of SQL does, in one word, as faults are aimed at it. */
import type { RequestHead } from '../../messages/index.ts';

const pathLength = 200;
/** White space, comments and opening brackets. */
const beforeCommand = /^(?:[\s(;]+|--[^\n]*(?:\n|$)|\/\*[\s\S]*?\*\/)+/;
const firstWord = /^[a-z_]+/i;
const commitsAtLast = /;\s*(?:commit|end)(?:\s+(?:work|transaction))?[\s;]*$/i;

/** Other words for the same, in the words that the server uses in its response. */
const synonyms: Readonly<Record<string, string>> = { END: 'COMMIT', ABORT: 'ROLLBACK', START: 'BEGIN' };

/**
 * Several statements in one request count as a COMMIT if the last one is: its response says whether all of them
 * happened.
 */
export function headOf(sql: string): RequestHead {
  const word = firstWord.exec(sql.replace(beforeCommand, ''))?.[0].toUpperCase() ?? 'EMPTY';
  const method = commitsAtLast.test(sql) ? 'COMMIT' : (synonyms[word] ?? word);
  return { method, path: sql.trim().slice(0, pathLength), headers: {} };
}
