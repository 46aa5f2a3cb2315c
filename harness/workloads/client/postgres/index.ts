/**
 * A client for PostgreSQL, over the library `pg`. Its main work is to tell how an operation ended: an error means that
 * nothing happened only where the server certainly rolled back, and nothing else of the operation was committed.
 */
import { z } from 'zod';
import { requireShape } from '../../../user-code/index.ts';
import type { OwnClient } from '../index.ts';
import { Connection } from './connection.ts';
import { Session } from './session.ts';
import type { Postgres, PostgresOptions } from './types.ts';
import { workloads } from './workloads.ts';

export type { Isolation, Postgres, PostgresOptions, Row, Statements } from './types.ts';

const text = z.string().min(1).optional();
const schema = z.strictObject({
  user: text,
  password: text,
  database: text,
  isolation: z.enum(['read committed', 'repeatable read', 'serializable']).optional(),
});

/** PostgreSQL calls snapshot isolation *repeatable read*. */
const promised = {
  'read committed': 'read-committed',
  'repeatable read': 'snapshot-isolation',
  serializable: 'serializable',
} as const;

/**
 * SQLSTATE of a server that is read-only, out of resources, shutting down, unable to use its disk, or that gave up
 * waiting, as for a lock that is never released.
 */
const outageStates = /^(?:25006|53|55P03|57|58)/;

/** For `client` of a target. Its functions then get a connection: `(operation, db) => db.query('select …')`. */
export function postgres(options: PostgresOptions = {}): OwnClient<Postgres> {
  requireShape('postgres', schema, options, "postgres({ isolation: 'serializable' })");
  return {
    libraries: ['pg'],
    isolation: promised[options.isolation ?? 'read committed'],
    connect: async (place, context) => new Session(await Connection.open(place, options, context)),
    isOpen: (session) => sessionIn(session).connection.isOpen,
    close: (session) => sessionIn(session).connection.close(),
    forOperation: (session) => new Session(sessionIn(session).connection),
    isRefusal: (error, session) => sessionIn(session).excludes(error),
    isOutage: (error) => error instanceof Error && 'code' in error && outageStates.test(String(error.code)),
    workloads,
  };
}

function sessionIn(session: Postgres): Session {
  if (session instanceof Session) return session;
  throw new TypeError('expected what `connect` of this client returned');
}
