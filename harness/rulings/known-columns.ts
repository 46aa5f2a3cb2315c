/** Where an ending differs, in words that outlast a change of its values. An entry of the known file has them. */

import {
  columnsBetween,
  type Form,
  isAtPaymentProvider,
  isWordOf,
  outdated,
  pairsOf,
  parseLine,
} from '../../checkers/effects/index.ts';
import type { Ending } from '../../core/evidence/exploration.ts';
import { brokenInWords } from '../../core/evidence/explored/invariants.ts';

export const tablesIn = (ending: Ending): string[] => [
  ...new Set([...ending.without, ...ending.with].map((line) => parseLine(line).table)),
];

export const movesMoney = (ending: Ending): boolean =>
  ending.harm === 'money' || tablesIn(ending).some(isAtPaymentProvider);

type Direction = 'missing' | 'extra';

export const directed = (line: string, direction: Direction): string => `${line} (${direction})`;

export const isDirected = (line: string): boolean => /\((?:missing|extra)\)$/.test(line);

/**
 * `users.logins` for a row with another value. A whole row is `orders.* (missing)`, so that a new column makes
 * nothing new, with what tells it from the other rows of its table: `payments.* kind=refund (extra)`.
 */
export function columnsIn(ending: Ending): string[] {
  const [more, less] = [ending.with.map(parseLine), ending.without.map(parseLine)];
  const lists = movesMoney(ending) ? (['sort', 'amount'] as const) : (['sort'] as const);
  const namesOf = (form: Form, other: Form | undefined, direction: Direction): readonly string[] => {
    const { table, is, cells } = form;
    const columns = other ? columnsBetween(form, other) : is === 'changed' ? [...cells.keys()] : [];
    if (columns.length > 0) return columns.map((column) => `${table}.${column}`);
    const telling = [...cells].filter(([column]) => isWordOf(column, ...lists));
    return [directed([`${table}.*`, ...telling.map((cell) => cell.join('='))].join(' '), direction)];
  };
  const pairs = pairsOf(more, less);
  const paired = new Set(pairs.values());
  const names = [
    ...more.flatMap((form, at) => namesOf(form, less[pairs.get(at) ?? -1], 'extra')),
    ...less.flatMap((form, at) => (paired.has(at) ? [] : namesOf(form, undefined, 'missing'))),
  ];
  // A known finding must not hide another invariant that breaks at the same trial.
  return [...new Set([...names, ...(ending.invariants ?? []).map(brokenInWords)])];
}

export const outdatedIn = (ending: Ending): readonly string[] =>
  ending.with
    .map(parseLine)
    .flatMap(({ table, cells }) =>
      [...cells].flatMap(([column, value]) => (value === outdated ? `${table}.${column}` : [])),
    );
