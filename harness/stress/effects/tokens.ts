/**
 * Finds fencing tokens in the customers' own rows. A takeover raises such a token, and no control without customers can
 * show that. But a pause shows what a token does: the stale statement asks for its old value, and so matches no row.
 */

import { type Change, type Effect, isTableOf, namesQuantity, namesState } from '../../baseline/index.ts';

export interface Fenced {
  /** The SQL that came to nothing after a takeover. */
  readonly statements: readonly string[];
  /** What the customers have left whose work may have been taken over. */
  readonly changes: readonly Change[];
}

/** As `table.column`. `usual`: the effects of a customer without faults. */
export function tokensIn({ statements, changes }: Fenced, usual: readonly Effect[]): readonly string[] {
  const names = changes.flatMap(({ table, cells }) =>
    [...cells].flatMap(([column, value]) => {
      const values = usual.flatMap((effect) => (effect.table === table ? Number(effect.cells.get(column)) : []));
      // A balance or a state may stand in a condition too, and must stay compared.
      const isRaised =
        values.length === 1 && values[0] === 1 && value === '2' && !namesState(column) && !namesQuantity(column);
      return isRaised && statements.some((text) => asksFor(text, table, column)) ? `${table}.${column}` : [];
    }),
  );
  return [...new Set(names)];
}

/** A column that the statement also sets is a compare-and-set, which may well be an effect. */
function asksFor(statement: string, table: string, column: string): boolean {
  const words: readonly string[] = statement.toLowerCase().match(/\w+|[<>]?=/g) ?? [];
  const compared = words.findIndex((word, at) => word === column.toLowerCase() && words[at + 1]?.endsWith('='));
  const where = words.indexOf('where');
  return where !== -1 && compared > where && words.some((word) => isTableOf(word, table.toLowerCase()));
}
