/** The roles that a table, a column or a state can have. Each text says what it is to the judge, for the manual. */

export const rowRoles = {
  money: 'It takes money. That must buy something, or be returned.',
  refund: 'It returns money, and never more than was taken.',
  transfer: 'It holds, notes or pays out money, but takes none from the customer.',
  purchase: 'It is what the customer has come for. Its state says whether the work has failed.',
  part: 'It only describes a purchase, and may stay if that is cancelled.',
  hold: 'It keeps something for a purchase, and must be released if that fails.',
  delivery: 'It hands over what was bought.',
  record: 'Any other row or call. It must be there exactly once.',
  notice: 'It only tells of other work. It is compared too, but a customer can do without it.',
  query: 'A call that only asks.',
  job: 'It stands for work that is still to be done.',
  bookkeeping:
    'A log, a counter or a cache. If it differs, and is no trace of a retry, the run asks once whether it matters.',
} as const;

export const columnRoles = {
  amount: 'How much money its row takes or returns.',
  balance: 'Money that moves with each payment.',
  stock: 'Goods that move with each purchase.',
  count: 'Any other quantity.',
  state: 'How far its row is.',
  code: 'A sort or a position, even if it is a number.',
  stamp: 'A time at which something is due.',
  bookkeeping: rowRoles.bookkeeping,
  value: 'Any other column.',
} as const;

export const stateRoles = {
  paid: 'The purchase is paid.',
  failed: 'The work was given up.',
  undone: 'The work was taken back.',
} as const;

export type RowRole = keyof typeof rowRoles;
export type ColumnRole = keyof typeof columnRoles;
export type StateRole = keyof typeof stateRoles;

/** Of one table, where they don't follow from its names. */
export interface GivenRoles {
  readonly row?: RowRole;
  readonly columns?: ReadonlyMap<string, ColumnRole>;
  /** By `column=value`. */
  readonly states?: ReadonlyMap<string, StateRole>;
}
