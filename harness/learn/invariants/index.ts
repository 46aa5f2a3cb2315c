/**
 * The user's own laws: each query of `invariants.sql` must return no row. Services have separate databases, so the
 * queries run in SQLite, over the snapshots that the harness takes anyway.
 */
export { findInvariants, readInvariants } from './file.ts';
export { type Breakage, Invariants, type RowScope } from './invariants.ts';
