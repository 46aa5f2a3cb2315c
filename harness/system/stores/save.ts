/** The limits of a save and of a restore, for stores with tables or collections. */
import { rowsMax } from './state.ts';

/** Of one database of PostgreSQL, or of another server. A restore scans them, which then takes seconds. */
export const savedRowsMax = 200_000;

/** Of a restore that finds a table changed again. Pollers and heartbeats write even in a quiet system. */
export const attemptsMax = 5;

interface Sized {
  readonly name: string;
  readonly size: number;
  /** By a foreign key, in either direction. */
  readonly isLinked?: unknown;
}

/**
 * Ignored tables decide what the application does too, so only large ones are left alone. Throws if too much is left.
 */
export function tablesToSave<One extends Sized>(all: readonly One[], isIgnored: (name: string) => boolean): One[] {
  const saved = all.filter(({ name, size, isLinked }) => size <= rowsMax || isLinked || !isIgnored(name));
  if (saved.reduce((sum, { size }) => sum + size, 0) <= savedRowsMax) return saved;
  const largest = saved.reduce((most, one) => (one.size > most.size ? one : most));
  throw new Error(`it has more than ${savedRowsMax} rows, and its largest table is ${largest.name}`);
}
