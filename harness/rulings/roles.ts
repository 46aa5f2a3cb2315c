/** `roles` of the accept file: what a table, a column or a state is, where its name doesn't say so. */
import { z } from 'zod';
import {
  type ColumnRole,
  columnRoles,
  type Form,
  type GivenRoles,
  type RowRole,
  rowRoles,
  type StateRole,
  stateRoles,
} from '../../checkers/effects/index.ts';

type Role = RowRole | ColumnRole | StateRole;

const [ofRows, ofColumns, ofStates] = [rowRoles, columnRoles, stateRoles].map(Object.keys) as [
  string[],
  string[],
  string[],
];
const expected = `expected for a table one of ${ofRows.join(', ')}; for table.column one of ${ofColumns.join(', ')}; or for table.column=value one of ${ofStates.join(', ')}`;

const fitsKey = ([key, role]: readonly [string, string]): boolean =>
  key.includes('=')
    ? ofStates.includes(role)
    : ofRows.includes(role) || (ofColumns.includes(role) && key.includes('.'));

export const rolesSchema = z
  .record(z.string(), z.string(expected), 'expected lines such as "zahlungen: money"')
  .superRefine((roles, context) => {
    for (const entry of Object.entries(roles))
      if (!fitsKey(entry)) context.addIssue({ code: 'custom', path: [entry[0]], message: expected });
  })
  .nullish();

/** A table may be named without its store, database or schema. */
const endsIn = (name: string, key: string): boolean =>
  name === key || ['.', '/'].some((one) => name.endsWith(one + key));

export class GivenByUser {
  /** To call something bookkeeping answers the question about it. */
  readonly bookkeeping: readonly string[];
  readonly #entries: readonly (readonly [key: string, role: Role])[];
  readonly #used = new Set<string>();

  constructor(roles: Readonly<Record<string, string>>) {
    const entries = Object.entries(roles) as [string, Role][];
    this.bookkeeping = entries.flatMap(([key, role]) => (role === 'bookkeeping' ? key : []));
    this.#entries = entries.filter(([, role]) => role !== 'bookkeeping');
  }

  /** Takes a table, or `table.column`. */
  has(name: string): boolean {
    return this.#entries.some(([key]) => endsIn(name, key));
  }

  readonly of = ({ table, cells }: Form): GivenRoles | undefined => {
    if (this.#entries.length === 0) return undefined;
    const [columns, states] = [new Map<string, ColumnRole>(), new Map<string, StateRole>()];
    let row = this.#roleOf(table, ofRows) as RowRole | undefined;
    for (const [column, value] of cells) {
      const name = `${table}.${column}`;
      // `zahlungen.betrag: money` says at once what the table is, and where its amount stands.
      const ofMoney = this.#roleOf(name, ['money', 'refund', 'transfer'], true) as RowRole | undefined;
      const own = ofMoney === undefined ? (this.#roleOf(name, ofColumns, true) as ColumnRole | undefined) : 'amount';
      const state = this.#roleOf(`${name}=${value}`, ofStates) as StateRole | undefined;
      row ??= ofMoney;
      if (own !== undefined) columns.set(column, own);
      if (state !== undefined) states.set(`${column}=${value}`, state);
    }
    return row === undefined && columns.size + states.size === 0 ? undefined : { ...(row && { row }), columns, states };
  };

  /** A state may well be one that no trial has led to. */
  unused(): readonly string[] {
    return this.#entries.flatMap(([key]) => (this.#used.has(key) || key.includes('=') ? [] : key));
  }

  #roleOf(name: string, among: readonly string[], isColumn = false): Role | undefined {
    const found = this.#entries.find(
      ([key, role]) => among.includes(role) && endsIn(name, key) && (!isColumn || key.includes('.')),
    );
    if (found !== undefined) this.#used.add(found[0]);
    return found?.[1];
  }
}
