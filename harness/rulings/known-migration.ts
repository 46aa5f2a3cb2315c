/** Turns the entries that earlier releases have written into today's. The file stays as it is. */

import { withoutPart } from '../../checkers/effects/index.ts';
import type { Ending, EndingKind } from '../../core/evidence/exploration.ts';
import { columnsIn, directed, isDirected, movesMoney } from './known-columns.ts';
import { type Entry, journeyOf, requestOf, type WrittenEntry, withoutNumbers } from './known-entry.ts';

export function migratedEntry({ columns, ...entry }: WrittenEntry): Entry {
  if (columns !== undefined) return withDirections({ ...entry, columns });
  const bare = { ...entry, columns: [] };
  return { ...bare, fittedTo: (ending, trial) => fitted(bare, ending, trial) };
}

/**
 * Version 0.2.0 named only tables, did not cut a test into parts, and did not record the further requests that led to
 * an ending. If its `what` names columns of a table, the ending must differ in one of them.
 */
function fitted(entry: Entry, ending: Ending, trial: string): Entry {
  const { tables, trials, what = '' } = entry;
  const all = [...columnsIn(ending), ...wordsOf(ending.summary)];
  const covered = tables.filter((table) => {
    const named = wordsOf(what).filter((word) => word.startsWith(`${table}.`) && !tables.includes(word));
    return named.length === 0 || named.some((one) => all.includes(one));
  });
  const hasTrial = trials.map(withoutNumbers).includes(withoutNumbers(trial.replace(/^[^:]+/, withoutPart)));
  const hasRequest = !movesMoney(ending) && trials.map(journeyOf).includes(withoutPart(ending.journey));
  const columns = columnsIn(ending).filter((column) => covered.some((table) => column.startsWith(`${table}.`)));
  const more = hasTrial ? [trial] : hasRequest && columns.length > 0 ? [requestOf(trial)] : [];
  return { ...entry, columns, trials: [...trials, ...more] };
}

const wordsOf = (text: string): readonly string[] => text.split(/[\s,;]+/);

/**
 * Up to version 0.6.0, `orders.*` did not say whether the row is missing or extra. Its words or its kind tell, but only
 * for the table that the entry is about: a loss may come with an extra row elsewhere, such as that of a dead job.
 */
function withDirections(entry: Entry): Entry {
  const { kind, what = '', tables, columns, 'only-at': onlyAt } = entry;
  const harms = [kind, ...(entry['may-be'] ?? [])].filter((one) => one !== 'review');
  const areAll = (harm: EndingKind): boolean => harms.length > 0 && harms.every((one) => one === harm);
  const linesOf = (line: string): readonly string[] => {
    const [, table] = /^(.*?)\.\*(?: |$)/.exec(line) ?? [];
    if (table === undefined || isDirected(line)) return [line];
    const isListed = (words: string): boolean => wordsOf(what.split(words)[1]?.split(';')[0] ?? '').includes(table);
    const isOnly = tables.length === 1;
    const hasTwo = columns.some((other) => other !== line && other.startsWith(`${table}.*`));
    if (!hasTwo && (isListed('something is missing in') || (isOnly && areAll('lost'))))
      return [directed(line, 'missing')];
    if (!hasTwo && (isListed('there is more in') || ((isOnly || wordsOf(what)[0] === table) && areAll('doubled'))))
      return [directed(line, 'extra')];
    return [directed(line, 'missing'), directed(line, 'extra')];
  };
  const trialsByLine = Object.entries(onlyAt ?? {}).flatMap(([line, trials]) =>
    linesOf(line).map((one) => [one, trials] as const),
  );
  return {
    ...entry,
    columns: columns.flatMap(linesOf),
    ...(onlyAt && { 'only-at': Object.fromEntries(trialsByLine) }),
  };
}
