/** Gives rows the roles that their names don't show: those of the accept file, and those that their path shows. */
import { type ColumnRole, columnsBetween, type Effect, type Form, type GivenRoles } from '../model/index.ts';
import { namesInventory, type Rulings } from '../policy/index.ts';
import { hasColumn, roleOfColumn } from './columns.ts';
import { hasRole } from './rows.ts';

export type WithRoles = <One extends Form>(rows: readonly One[]) => readonly One[];

interface Usual {
  readonly states: readonly (readonly Effect[])[];
  readonly path: readonly { readonly forms: readonly Form[] }[];
}

export function classify(
  { states, path }: Usual,
  { rolesOf, isNamed }: Pick<Rulings, 'rolesOf' | 'isNamed'>,
): WithRoles {
  const learned = new Map<string, GivenRoles>();
  const withRoles: WithRoles = (rows) =>
    rows.map((row) => {
      const [own, given] = [learned.get(row.table), rolesOf(row)];
      if (own === undefined && given === undefined && row.roles === undefined) return row;
      const columns = new Map([...(own?.columns ?? []), ...(given?.columns ?? [])]);
      return { ...row, roles: { ...own, ...given, columns } };
    });
  const records = withRoles(states.flat()).filter(({ kind, is }) => kind === 'rows' && is === 'added');
  const rows = path.flatMap(({ forms }) => {
    const record = records.find(({ table }) => table === forms[0]?.table);
    return record === undefined ? [] : { record, state: stateIn(withRoles(forms)) };
  });
  for (const { record, state } of rows)
    if (state !== undefined) learned.set(record.table, { columns: new Map<string, ColumnRole>([[state, 'state']]) });
  for (const row of withRoles(states.flat())) {
    const goods = goodsIn(row, isNamed);
    if (goods !== undefined)
      learned.set(row.table, { columns: new Map(learned.get(row.table)?.columns).set(goods, 'stock') });
  }

  // The first row that a customer causes and that has a state is what the customer has come for.
  const stateful = rows.flatMap(({ record, state }) =>
    state !== undefined || hasColumn(record, 'state') ? record : [],
  );
  const purchase = stateful.find((row) => hasRole(row, 'record')) ?? stateful.find((row) => hasRole(row, 'hold'));
  if (purchase !== undefined && !records.some((row) => hasRole(row, 'purchase')))
    learned.set(purchase.table, { ...learned.get(purchase.table), row: 'purchase' });
  return withRoles;
}

/** In a table that is named like a stock, the one count that a customer lowers, such as `inventory.on_hand`. */
function goodsIn(row: Effect, isNamed: Rulings['isNamed']): string | undefined {
  if (row.kind !== 'rows' || row.is !== 'changed' || !namesInventory(row.table)) return undefined;
  const [column, other] = [...row.cells].flatMap(([name, value]) => (/^-\d+$/.test(value) ? name : []));
  if (column === undefined || other !== undefined || hasColumn(row, 'stock')) return undefined;
  const role = roleOfColumn(row, column);
  const fits = role === 'bookkeeping' ? isNamed(`${row.table}.${column}`) : ['value', 'count', 'code'].includes(role);
  return fits ? column : undefined;
}

/** The one column that moves from word to word, if no column is a state by its name. */
function stateIn(forms: readonly Form[]): string | undefined {
  const [first, last] = [forms[0], forms.at(-1)];
  if (first === undefined || last === undefined || hasColumn(last, 'state')) return undefined;
  const isWord = (value = ''): boolean => /^(?!true$|false$)[\p{L}_-]+$/u.test(value);
  const [column, other] = columnsBetween(first, last).filter(
    (one) => isWord(first.cells.get(one)) && isWord(last.cells.get(one)) && roleOfColumn(last, one) !== 'bookkeeping',
  );
  return other === undefined ? column : undefined;
}
