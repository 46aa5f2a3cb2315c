/**
 * Reads long histories fast, into typed arrays:
 *
 *     const columns = readColumns('history.jsonl');
 *     const { operations } = columns === undefined ? await readHistoryFile('history.jsonl') : readingOf(columns);
 */
export { ABSENT, type EventColumns, FAIL, INVOKE, OK, OTHER } from '../../../history/columns/event-columns.ts';
export { NULL } from '../../../history/columns/value-table.ts';
export { fastPathOrder } from './order.ts';
export { readColumns } from './read.ts';
export { readingOf } from './reading.ts';
