/**
 * Effects as text, for reports, stored explorations and the accept file: `orders state=paid`, `stock changed left=-1`.
 */
import { type Form, isAmong, withColumns } from './effect.ts';

export function lineOf({ table, is, cells }: Form): string {
  const words = Array.from(cells, ([column, value]) => `${column}=${value}`);
  return [table, ...(is === 'added' ? [] : [is]), ...words].join(' ');
}

export function parseLine(line: string): Form {
  const [table = '', ...words] = line.trim().split(/\s+/);
  const verb = words.find((word) => !word.includes('='));
  const cells = new Map<string, string>();
  for (const word of words) {
    const at = word.indexOf('=');
    if (at !== -1) cells.set(word.slice(0, at), word.slice(at + 1));
  }
  return { table, is: verb === 'changed' || verb === 'removed' ? verb : 'added', cells };
}

/** Also a value that ends in one, such as `/orders?id=*`. */
const masked = /(?:^|=)\*$/;

const withoutMasked = (form: Form): Form =>
  form.is === 'changed' ? form : withColumns(form, (_column, value) => !masked.test(value));

/** Sorted, and without masked columns, unless a row of `others` differs only in that they are null. */
export function asShown(forms: readonly Form[], others: readonly Form[] = []): readonly Form[] {
  const rivals = others.map(withoutMasked);
  return forms
    .map((form) => (isAmong(withoutMasked(form), rivals) ? form : withoutMasked(form)))
    .sort((a, b) => (lineOf(a) < lineOf(b) ? -1 : 1));
}

export const linesOf = (forms: readonly Form[], others: readonly Form[] = []): readonly string[] =>
  asShown(forms, others).map(lineOf);
