/** Cuts a changed row into the words by which it may refer to a customer, or to another row. */

import { type Change, isOutside } from '../../../../../../checkers/effects/index.ts';
import { idLengths } from '../../../../../../core/evidence/journeys.ts';
import type { StandInCall } from '../../../../../../core/evidence/stand-ins.ts';

export interface WordedRow {
  readonly change: Change;
  /** The keys of the customers whose ids it has. */
  readonly named: readonly string[];
  /** By column. */
  readonly words: ReadonlyMap<string, readonly string[]>;
}

/** Stand-ins' calls by their ids. Headers, paths and responses have references that the effect of a call leaves out. */
export type Calls = ReadonlyMap<string, StandInCall>;

/** In place of a column: the key of a row, or the path of a call. */
export const keyColumn = '(key)';

/** No two rows have such a word by chance, as they do a serial number or a time. */
export const isDistinctive = (word: string): boolean => word.length >= 12 && /[a-z]/i.test(word);

const innerId = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|[\da-z]{12,}|(?<![\da-z])\d+(?![\da-z])/gi;

/** With the ids inside words, as in `order-17`. */
const wordsIn = (text: string): readonly string[] => [
  ...new Set([...(text.match(/[\w-]+/g) ?? []), ...(text.match(innerId) ?? [])]),
];

const known = new WeakMap<Change, WordedRow>();

/** `idPrefix`: what all ids of the run begin with. */
export function worded(changes: readonly Change[], idPrefix: string, calls: Calls): readonly WordedRow[] {
  const anyKey = new RegExp(`${idPrefix}[\\da-z]{${idLengths.key - idPrefix.length}}`, 'g');
  const keysIn = (text: string): readonly string[] => [...new Set(text.toLowerCase().match(anyKey))];
  return changes.map((change) => {
    // A call may get its response later.
    const earlier = isOutside(change) ? undefined : known.get(change);
    if (earlier !== undefined) return earlier;
    const { key, cells, freshIds } = change;
    const call = isOutside(change) ? calls.get(key.split(' ')[0] ?? '') : undefined;
    const ofCall = call === undefined ? '' : JSON.stringify(call);
    const words = new Map(
      [...cells].map(([column, value]) => [column, wordsIn(`${value} ${freshIds?.get(column) ?? ''}`)]),
    );
    words.set(keyColumn, wordsIn(call?.path ?? key));
    if (call !== undefined) words.set('(call)', wordsIn(ofCall).filter(isDistinctive));
    const named = keysIn([key, ...cells].join(' '));
    const row = { change, words, named: named.length > 0 ? named : keysIn(ofCall) };
    known.set(change, row);
    return row;
  });
}
