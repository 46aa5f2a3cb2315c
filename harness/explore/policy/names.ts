/**
 * Traffic can't tell a log of attempts from a table of payments: both get a row for each try. So names must. A
 * difference in what they suggest to be bookkeeping is a question for the user. It is never invalid, and never valid.
 */
import { type Effect, isOutside } from '../model/index.ts';

const anyOf = (words: string): RegExp => new RegExp(` (?:${words.trim().split(/\s+/).join('|')}) `);

const ofTries = anyOf('attempts? tries retry retries failures? errors? exceptions?');
const ofBoth = anyOf('versions? revisions? seq sequences? serial nonce hits views visits requests? heartbeats?');
const ofTables = anyOf('logs? audits? auditlogs? history histories traces? metrics? stats? statistics');
const ofColumns = anyOf('rev epoch generation lock locked claimed worker next duration elapsed');
/** As in `locked_amount`. */
const ofValue = anyOf('amounts? balances? cents price total stock quantity');

const ofCount = anyOf('value count qty uses used seats points credits left available');
const ofState = anyOf('state status type kind code result outcome phase stage step level mode role priority flags?');

/** Between spaces: `lastError` and `last_error` are ` last error `. */
const wordsOf = (name: string): string =>
  ` ${name.replace(/(?<=[a-z])(?=[A-Z])|[^A-Za-z]+/g, ' ').toLowerCase()} `.replace(/ +/g, ' ');

function isSuspectedTable(table: string): boolean {
  const words = wordsOf(table.slice(table.indexOf('/') + 1));
  // A table of `refund_requests` has records, and a key such as `order:id` hands out numbers.
  const isCounter = ofBoth.test(words.replace(/ requests? /, ' ')) || /:id$|[/:]requests$/.test(table);
  return ofTries.test(words) || ofTables.test(words) || isCounter;
}

function isSuspectedColumn(column: string): boolean {
  const words = wordsOf(column);
  return (
    (ofTries.test(words) || ofBoth.test(words.replace(/ request /, ' ')) || ofColumns.test(words)) &&
    !ofValue.test(words)
  );
}

export const holdsRetries = (table: string): boolean => / retr(?:y|ies) /.test(wordsOf(table));

/** A number there is a code, such as 2 for a payment that has failed. */
export const namesState = (column: string): boolean => ofState.test(wordsOf(column));

export const namesQuantity = (column: string): boolean =>
  [ofValue, ofCount].some((words) => words.test(wordsOf(column)));

export const namesRow = (column: string): boolean =>
  /^(?:kind|type|template|subject|to|name|queue_?name|action|event)$/i.test(column);

export const countsTries = (column: string): boolean => ofTries.test(wordsOf(column));

/**
 * As `table` or `table.column`. Keys that expire are suspected whatever their names are. An outside effect is never
 * one, though a field of it may be.
 */
export function suspectsIn(effects: readonly Effect[]): readonly string[] {
  const names = effects.flatMap((effect) => {
    const { table, cells, kind } = effect;
    if (kind === 'cache' || (!isOutside(effect) && isSuspectedTable(table))) return table;
    return [...cells.keys()].filter(isSuspectedColumn).map((column) => `${table}.${column}`);
  });
  return [...new Set(names)];
}
