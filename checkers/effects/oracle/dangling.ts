/** Finds a row that points at an object or a file which doesn't exist. Every later reader of it will fail. */
import { type Effect, isBlob } from '../model/index.ts';
import type { Differences } from './compare.ts';
import { type FailureFacts, type Found, withCheck } from './facts.ts';

/** As in the pattern of a file: `receipts/r$order.pdf` is `receipts/*.pdf`. */
const asPattern = (name: string): string => name.replace(/[^/.]*[*$][^/.]*/g, '*');

/** Two names that are all mask show nothing. */
const endsIn = (whole: string, end: string): boolean => /[a-z]/i.test(end) && `/${whole}`.endsWith(`/${end}`);

/** A row may have more of the path, as in a URL, or only its end. */
function isNameOf(value: string, { cells }: Effect): boolean {
  const inRow = asPattern(value);
  const name = asPattern(cells.get('key') ?? cells.get('path') ?? '');
  return endsIn(inRow, name) || (inRow.includes('*') && endsIn(name, inRow));
}

interface Dangling {
  readonly table: string;
  readonly column: string;
  readonly blob: Effect;
}

export function danglingIn({ missing, effects }: Pick<Differences, 'missing' | 'effects'>): readonly Dangling[] {
  const absent = missing.filter((one) => isBlob(one) && one.is === 'added');
  if (absent.length === 0) return [];
  const present = effects.filter(isBlob);
  // A name may mean a picture that is there, while its thumbnail is missing.
  const references = effects
    .filter(({ kind, is }) => kind === 'rows' && is !== 'removed')
    .flatMap(({ table, cells }) => [...cells].map(([column, value]) => ({ table, column, value })))
    .filter(({ value }) => !present.some((blob) => isNameOf(value, blob)));
  return absent.flatMap((blob) =>
    references.filter(({ value }) => isNameOf(value, blob)).map(({ table, column }) => ({ table, column, blob })),
  );
}

/** Only if all else is as after the finished step. A row that is still `pending`, or a job, promises nothing yet. */
export function danglingReferences(facts: FailureFacts): Found {
  if (facts.extra.length > 0 || !facts.missing.every(isBlob)) return undefined;
  return danglingIn(facts).map(({ table, column, blob }) => {
    const what = blob.kind === 'file' ? 'a file' : 'an object';
    const summary = `${table}.${column} points at ${what} that is missing in ${blob.table}`;
    return { summary: withCheck(facts, summary), effects: [blob] };
  });
}
