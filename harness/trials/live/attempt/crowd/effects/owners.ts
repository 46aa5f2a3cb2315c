/** Gives each row to the customer whose id it has, or to the owner of a row that it refers to or is referred to by. */

import type { Change } from '../../../../../../checkers/effects/index.ts';
import { type Column, type Link, nameOf, type References } from './references.ts';
import { isDistinctive, keyColumn, type WordedRow } from './words.ts';

export interface Ownership {
  /** The key of its customer. A row that leads to several has none. */
  readonly owners: ReadonlyMap<Change, string>;
  /** By customer: the values that have led to its rows. */
  readonly words: ReadonlyMap<string, ReadonlySet<string>>;
  /** The tables whose rows fit several links equally well, so that an owner may be wrong. */
  readonly ambiguous: ReadonlySet<string>;
}

/** Where a word was seen: in a column, or anywhere if it is distinctive. */
const placeOf = (word: string, column?: Column): string => (column === undefined ? word : `${nameOf(column)}\n${word}`);
const several = '';

/** A breadth-first search from the rows with ids. Each round is one pass over the rows that are left. */
export function findOwners(rows: readonly WordedRow[], { fresh, links }: References): Ownership {
  const owners = new Map<Change, string>();
  const words = new Map<string, Set<string>>();
  const ambiguous = new Set<string>();
  const ownerAt = new Map<string, string>();
  const ownedTables = new Set<string>();

  function give(row: WordedRow, owner: string): void {
    const { table } = row.change;
    owners.set(row.change, owner);
    ownedTables.add(table);
    for (const [column, own] of row.words) {
      if (column !== keyColumn && !fresh.has(nameOf({ table, column }))) continue;
      for (const word of own) {
        const place = isDistinctive(word) ? placeOf(word) : placeOf(word, { table, column });
        ownerAt.set(place, (ownerAt.get(place) ?? owner) === owner ? owner : several);
      }
    }
  }

  const leadsOf = (row: WordedRow, { from, to }: Link): readonly Lead[] =>
    (row.words.get(from.column) ?? []).flatMap((word) => leadAt(word, to));

  function leadAt(word: string, column?: Column): readonly Lead[] {
    const owner = ownerAt.get(placeOf(word, column));
    return owner === undefined || owner === several ? [] : [{ word, owner }];
  }

  let left = rows.filter(({ named }) => named.length === 0);

  /** Returns whether any row has got an owner. */
  function follow(leadsFrom: (row: WordedRow) => readonly Lead[]): boolean {
    const found = left.map((row) => ({ row, leads: leadsFrom(row) }));
    for (const {
      row,
      leads: [first, ...others],
    } of found) {
      if (first === undefined || others.some(({ owner }) => owner !== first.owner)) continue;
      give(row, first.owner);
      words.set(first.owner, (words.get(first.owner) ?? new Set<string>()).add(first.word));
    }
    left = left.filter(({ change }) => !owners.has(change));
    return left.length < found.length;
  }

  const named = Map.groupBy(
    links.filter(({ isNamed }) => isNamed),
    ({ from }) => from.table,
  );
  const certainLeads = (row: WordedRow): readonly Lead[] => [
    ...[...row.words.values()]
      .flat()
      .filter(isDistinctive)
      .flatMap((word) => leadAt(word)),
    ...(named.get(row.change.table) ?? []).flatMap((link) => leadsOf(row, link)),
  ];

  /** For one table that nothing else has reached: the link that gives most of its rows an owner. */
  function followUnnamed(): boolean {
    const byTable = Map.groupBy(left, ({ change }) => change.table);
    const [best, ...others] = links
      .filter(({ from }) => !ownedTables.has(from.table))
      .map((link) => ({
        link,
        found: (byTable.get(link.from.table) ?? []).flatMap((row) => leadsOf(row, link)[0]?.owner ?? []),
      }))
      .sort((a, b) => b.found.length - a.found.length);
    if (best === undefined) return false;
    const { table } = best.link.from;
    const rivals = others.filter(({ link, found }) => link.from.table === table && found.length === best.found.length);
    if (rivals.some(({ found }) => found.some((owner, at) => owner !== best.found[at])))
      // The other tables that are left may be reached through this one.
      for (const one of byTable.keys()) ambiguous.add(one);
    return follow((row) => (row.change.table === table ? leadsOf(row, best.link) : []));
  }

  for (const row of rows) if (row.named.length === 1) give(row, row.named[0] as string);
  while (follow(certainLeads) || followUnnamed());
  return { owners, words, ambiguous };
}

interface Lead {
  readonly word: string;
  readonly owner: string;
}
