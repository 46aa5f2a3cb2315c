/**
 * A row of any store, as plain JSON, nested where the store nests. Numbers are numbers, also those that a driver gives
 * as strings. `times.ts` has the form of times.
 */
export type Row = Readonly<Record<string, unknown>>;
