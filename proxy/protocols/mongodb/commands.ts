/** What the commands of MongoDB do. A command that isn't listed may write, and is known by its name alone. */
import type { Purpose } from '../../../core/evidence/index.ts';

export interface Command {
  readonly purpose: Purpose;
  readonly mayWrite: boolean;
  /** The field that names its collection. Other commands may have a user's name there, which must not be recorded. */
  readonly collection?: string;
  /** The array of its statements. Absent: the command is its own statement. */
  readonly statements?: string;
  /** The field of a statement that selects documents. */
  readonly filter?: string;
  /** The other fields of a statement that make its shape. */
  readonly shaped?: readonly string[];
  /** The fields of the reply that count changes. */
  readonly counts?: readonly string[];
}

const reads = { purpose: 'work', mayWrite: false } as const;
const writes = { purpose: 'work', mayWrite: true } as const;

const each = (names: string, describe: (name: string) => Command): readonly (readonly [string, Command])[] =>
  names.split(/\s+/).map((name) => [name, describe(name)]);

const commands = new Map<string, Command>([
  ['insert', { ...writes, collection: 'insert', statements: 'documents', counts: ['n'] }],
  [
    'update',
    {
      ...writes,
      collection: 'update',
      statements: 'updates',
      filter: 'q',
      shaped: ['u'],
      counts: ['nModified', 'upserted'],
    },
  ],
  ['delete', { ...writes, collection: 'delete', statements: 'deletes', filter: 'q', counts: ['n'] }],
  [
    'bulkWrite',
    {
      ...writes,
      statements: 'ops',
      filter: 'filter',
      shaped: ['updateMods'],
      counts: ['nInserted', 'nModified', 'nUpserted', 'nDeleted'],
    },
  ],
  ...each('findAndModify findandmodify', (collection) => ({
    ...writes,
    collection,
    filter: 'query',
    shaped: ['update'],
    counts: ['n'],
  })),
  ['find', { ...reads, collection: 'find', filter: 'filter' }],
  ['aggregate', { ...reads, collection: 'aggregate', shaped: ['pipeline'] }],
  ['getMore', { ...reads, collection: 'collection' }],
  ...each('count distinct', (collection) => ({ ...reads, collection, filter: 'query' })),
  ...each('abortTransaction explain listCollections listDatabases', () => reads),
  ...each('listIndexes killCursors', (collection) => ({ purpose: 'setup', mayWrite: false, collection })),
  ...each('create createIndexes collMod drop dropIndexes', (collection) => ({
    purpose: 'setup',
    mayWrite: true,
    collection,
  })),
  ...each(
    `saslStart saslContinue authenticate logout buildInfo buildinfo getParameter connectionStatus startSession
    endSessions`,
    () => ({ purpose: 'setup', mayWrite: false }),
  ),
  ...each(
    `hello isMaster ismaster ping refreshSessions serverStatus replSetGetStatus replSetHeartbeat
    replSetUpdatePosition`,
    () => ({ purpose: 'idle', mayWrite: false }),
  ),
]);

export const commandNamed = (name: string): Command => commands.get(name) ?? writes;
