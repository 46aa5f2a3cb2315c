/** What the protocols of SQL databases share: the names of statements, and the effects of transactions. */
export { Ledger } from './ledger.ts';
export { type Dialect, maskValues, mysqlDialect, mysqlDialectWithoutEscapes, postgresDialect } from './mask.ts';
export { type Script, scriptOf, sqlBytesMax, unknownScript } from './script.ts';
export { Session } from './session.ts';
export { SessionLocks, takesSessionLock } from './session-locks.ts';
export { type Statement, unknownStatement, waitsForLocks } from './statement.ts';
