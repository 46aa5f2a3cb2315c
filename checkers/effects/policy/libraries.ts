/**
 * The tables and keys of well-known job queues and workflow engines. They are that library's bookkeeping, and only the
 * state of each job is compared there. This is a convenience: without it, they become questions.
 *
 * A pattern must not match a name that an application would choose for its own table, such as `jobs`.
 */
import type { Change } from '../model/index.ts';

/** When it looks for jobs that are overdue. */
type Sweep = 'on a timer' | 'at a reconnect' | 'with its commands';

interface Library {
  readonly name: string;
  /** Default: on a timer, which may take minutes. */
  readonly sweep?: Sweep;
  /** What follows the store, the database or the schema in the names of all its tables, and of those with jobs. */
  readonly tables: string;
  readonly jobs?: string;
  /**
   * The same for keys of Redis whose tables have names that tell too little. A member follows its key after a space.
   */
  readonly keys?: string;
  readonly jobKeys?: string;
  /** Hashes whose keys tell too little too, so they must have no other fields than these. */
  readonly hashes?: { readonly keys: string; readonly fields: RegExp };
}

/** `host:pid:nonce` */
const sidekiqProcess = '\\S+:\\d+:[\\da-f]{12}';

const libraries: readonly Library[] = [
  {
    name: 'BullMQ',
    tables: 'bull:.+',
    jobs: '.+:(?:wait|paused|prioritized|delayed|active|waiting-children|failed|completed)',
  },
  {
    name: 'RQ',
    tables: 'rq:.+',
    jobs: 'rq:(?:queue|wip|started|scheduled|deferred|failed|finished):[^:]+(?::intermediate)?',
  },
  { name: 'SAQ', tables: 'saq:.+', jobs: 'saq:.+:(?:queued|active|incomplete)' },
  { name: 'arq', tables: 'arq:.+', jobs: 'arq:queue' },
  { name: 'Asynq', tables: 'asynq:.+', jobs: '.+:(?:pending|active|scheduled|retry|archived|completed)' },
  {
    name: 'Celery',
    // It makes the same sweep every 100 s.
    sweep: 'at a reconnect',
    tables: '_kombu\\.binding[._].+|unacked(?:_index|_mutex)?|celery_task(?:set)?meta|celeryev/.+',
    jobs: 'unacked',
    keys: 'celery-task(?:set)?-meta-\\S+',
  },
  // `dramatiq:*` has the jobs that each worker has fetched, and the queues with a digit in their names.
  {
    name: 'Dramatiq',
    sweep: 'with its commands',
    tables: 'dramatiq(?:-results)?:.+',
    jobs: 'dramatiq:(?:.+\\.msgs|\\*)',
  },
  {
    name: 'Sidekiq',
    tables: 'stat:(?:processed|failed)(?::\\*)?',
    keys: `queues \\S+ 1|processes ${sidekiqProcess} 1|${sidekiqProcess}:work(?:ers)?(?: .+)?|[jh]\\|\\S*\\d\\S*(?: .+)?`,
    jobKeys: '(?:queue:\\S+|schedule|retry|dead) \\{.*"jid":".+',
    hashes: { keys: sidekiqProcess, fields: /^(?:info\..+|busy|beat|rtt_us|rss|quiet|concurrency)$/ },
  },
  { name: 'pg-boss', tables: 'pgboss\\..+', jobs: 'pgboss\\.job(?:_common)?' },
  { name: 'Graphile Worker', tables: 'graphile_worker\\..+', jobs: '.+\\.(?:_private_)?jobs' },
  { name: 'Procrastinate', tables: 'procrastinate_.+', jobs: 'procrastinate_jobs' },
  { name: 'River', tables: 'river_(?:job|leader|queue|client|client_queue|migration)', jobs: 'river_job' },
  { name: 'Oban', tables: 'oban_(?:jobs|peers)', jobs: 'oban_jobs' },
  { name: 'Solid Queue', tables: 'solid_queue_.+', jobs: '.+_(?:ready|scheduled|claimed|blocked|failed)_executions' },
  { name: 'Hangfire', tables: 'hangfire\\..+', jobs: 'hangfire\\.job' },
  { name: 'DBOS', tables: 'dbos\\..+', jobs: 'dbos\\.workflow_status' },
];

const nothing = '(?!)';
const tablePattern = (text = nothing): RegExp => new RegExp(`(?:^|[/.])(?:${text})$`);
/** After the number of the database, and perhaps a namespace. */
const keyPattern = (text = nothing): RegExp => new RegExp(`^\\d+ (?:\\S+:)?(?:${text})$`, 's');
const known = libraries.map(({ name, sweep = 'on a timer', tables, jobs, keys, jobKeys, hashes }) => ({
  name,
  sweep,
  tables: tablePattern(tables),
  jobs: tablePattern(jobs),
  keys: keyPattern(keys),
  jobKeys: keyPattern(jobKeys),
  hashes: hashes && { ...hashes, keys: keyPattern(hashes.keys) },
}));

type Known = (typeof known)[number];

function owns({ tables, keys, jobKeys, hashes }: Known, { table, key, cells }: Change): boolean {
  if (tables.test(table) || keys.test(key) || jobKeys.test(key)) return true;
  return hashes?.keys.test(key) === true && [...cells.keys()].every((field) => hashes.fields.test(field));
}

/** The columns that say which job it is, and how far it is. */
const ofJob = /^(?:state|status|statename|name|task_name|kind|worker|value\.class)$/;
const done = /(?:^|:)(?:completed|finished|succeeded|success)(?::|$)/i;

export const libraryOf = (table: string): string | undefined => known.find(({ tables }) => tables.test(table))?.name;

/** A queue prunes these after minutes, or after so many jobs. */
export const listsDoneJobs = (table: string): boolean => libraryOf(table) !== undefined && done.test(table);

const givenUp = /(?:^|[:_ ])(?:failed|dead|archived|discarded|cancell?ed|aborted)(?:[:_ ]|$)/i;

/** Its library has given this job up, and keeps it only for a person to look at. */
export const isDeadJob = ({ table, key, cells }: Pick<Change, 'table' | 'key' | 'cells'>): boolean =>
  [table, key.split(' ', 2).join(' '), ...statesIn(cells)].some((text) => givenUp.test(text));

const statesIn = (cells: Change['cells']): readonly string[] =>
  ['state', 'status', 'statename'].map((column) => cells.get(column) ?? '');

export const libraryOfRow = (change: Change): string | undefined => known.find((one) => owns(one, change))?.name;

export const sweepOf = (job: Change): Sweep | undefined => known.find((one) => owns(one, job))?.sweep;

/**
 * A job that is not done is a message that waits. Those that are done count once, as a topic does, because a queue
 * promises no more than at least once. `undefined`: nothing of it is compared. What else the accept file
 * speaks of stays as it is.
 */
export function withoutLibraryData(change: Change, isNamed: (name: string) => boolean): Change | undefined {
  const { table, key, is } = change;
  const library = known.find((one) => owns(one, change));
  if (library === undefined) return change;
  if (!library.jobs.test(table) && !library.jobKeys.test(key)) return isNamed(table) ? change : undefined;
  if ([...change.cells.keys()].some((column) => !ofJob.test(column) && isNamed(`${table}.${column}`))) return change;
  if (is === 'removed') return undefined;
  const cells = new Map([...change.cells].filter(([column]) => ofJob.test(column)));
  const states = [table, ...statesIn(cells)];
  return { ...change, cells, kind: states.some((state) => done.test(state)) ? 'topic' : 'queue' };
}
