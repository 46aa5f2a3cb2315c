/**
 * Follows the write-ahead log, to learn which pages may look different in a new snapshot. A superuser can read its
 * files with SQL, so this needs no setting, slot or extension, and writes nothing.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Query } from '../sql.ts';
import { recordsIn, withoutPageHeaders } from './wal-records.ts';

/** The versions are those whose format is known. */
export const canReadLog = `select current_setting('is_superuser') = 'on' and not pg_is_in_recovery()
  and current_setting('server_version_num')::int / 10000 between 13 and 18 as can`;

/** Where a look has left off. Transaction ids and positions in the log have 64 bits, of which 53 are enough. */
export interface LogPosition {
  /** Changes with each restart, also after the crash of one backend. */
  readonly life: string;
  readonly snapshot: string;
  /** Older transactions may have written before the place at which reading began. */
  readonly firstXid: number;
  readonly readTo: number;
  readonly rest: Buffer;
  /** A write shows only when its transaction commits, so it is kept until that has certainly ended. */
  readonly writes: readonly { readonly xid: number; readonly file: number; readonly page: number }[];
  readonly committed: readonly number[];
}

export interface Followed {
  readonly position: LogPosition;
  /** Absent: any page may have changed. */
  readonly writes?: LogPosition['writes'];
}

interface Server extends Pick<LogPosition, 'life' | 'snapshot'> {
  readonly inserted: number;
  readonly written: number;
  readonly version: number;
  readonly database: number;
  readonly page_bytes: number;
  readonly file_bytes: number;
}

const written = "(pg_current_wal_lsn() - '0/0')::float8 as written";
const serverQuery = `select pg_current_snapshot()::text as snapshot,
    (pg_current_wal_insert_lsn() - '0/0')::float8 as inserted, ${written},
    (select backend_start::text from pg_stat_get_activity(null) where backend_type = 'checkpointer') as life,
    (select oid from pg_database where datname = current_database()) as database,
    current_setting('server_version_num')::int / 10000 as version, current_setting('wal_block_size')::int as page_bytes,
    pg_size_bytes(current_setting('wal_segment_size'))::int as file_bytes`;

/** With more, checksums of all tables are quicker. */
const backlogBytesMax = 64 * 2 ** 20;
const pollMs = 5;

/**
 * `query` runs in a transaction with one snapshot. `patienceMs`: how long to wait for a commit that is not in the files
 * yet, as with `synchronous_commit = off`.
 */
export async function followLog(query: Query, from: LogPosition | undefined, patienceMs: number): Promise<Followed> {
  const [server] = (await query(serverQuery)) as unknown as [Server];
  if (from?.life !== server.life || server.written - from.readTo > backlogBytesMax) return begin(query, server);
  if (from.snapshot === server.snapshot) return { position: from, writes: [] };
  const ended = endedBetween(from.snapshot, server.snapshot);
  const until = performance.now() + patienceMs;
  for (let [position, to] = [from, server.written]; ;) {
    const further = await readOn(query, server, position, to).catch(() => undefined);
    if (further === undefined) return begin(query, server);
    position = further;
    const isComplete = to >= server.inserted || !(await lacksCommit(query, ended, position));
    if (isComplete || performance.now() >= until) {
      const isKnown = isComplete && ended.every((xid) => xid >= from.firstXid);
      return { position: afterSnapshot(position, server.snapshot), ...(isKnown && { writes: position.writes }) };
    }
    await sleep(pollMs);
    to = Number((await query(`select ${written}`))[0]?.['written']);
  }
}

async function begin(query: Query, { life, snapshot, inserted }: Server): Promise<Followed> {
  // `age` counts from the next id that is given out, which a snapshot doesn't tell.
  const [next] = await query('select age(xid(pg_snapshot_xmax(pg_current_snapshot()))) as age');
  const firstXid = partsOf(snapshot).xmax + Number(next?.['age']);
  return { position: { life, snapshot, firstXid, readTo: inserted, rest: Buffer.alloc(0), writes: [], committed: [] } };
}

async function readOn(query: Query, server: Server, from: LogPosition, to: number): Promise<LogPosition> {
  const parts = [from.rest];
  for (let at = from.readTo; at < to;) {
    const offset = at % server.file_bytes;
    const length = Math.min(to - at, server.file_bytes - offset);
    const file = `'pg_wal/' || pg_walfile_name('${lsnOf(at + 1)}')`;
    const [{ bytes } = {}] = await query(`select pg_read_binary_file(${file}, ${offset}, ${length}, true) as bytes`);
    if (!Buffer.isBuffer(bytes) || bytes.length < length) throw new Error('a file of the log was recycled');
    parts.push(withoutPageHeaders(bytes, at, server.page_bytes));
    at += length;
  }
  const { records, rest } = recordsIn(Buffer.concat(parts), server.version);
  const { xmax } = partsOf(server.snapshot);
  const widened = (xid: number): number => xmax + ((xid - xmax) | 0);
  const writes = records.flatMap(({ xid, pages }) =>
    pages.flatMap(({ database, file, page }) =>
      database === server.database ? { xid: widened(xid), file, page } : [],
    ),
  );
  return {
    ...from,
    readTo: Math.max(from.readTo, to),
    rest,
    writes: [...from.writes, ...writes],
    committed: [...from.committed, ...records.flatMap(({ committed }) => committed.map(widened))],
  };
}

const lsnOf = (position: number): string =>
  [Math.floor(position / 2 ** 32), position % 2 ** 32].map((half) => half.toString(16)).join('/');

/** What an open or aborted transaction has written may stay in memory, and is of no interest. */
async function lacksCommit(query: Query, ended: readonly number[], { committed }: LogPosition): Promise<boolean> {
  const seen = new Set(committed);
  const others = ended.filter((xid) => !seen.has(xid));
  if (others.length === 0) return false;
  const text = `select from unnest('{${others}}'::xid8[]) as id where pg_xact_status(id) = 'committed'`;
  return (await query(text)).length > 0;
}

/** A subtransaction has a higher id than its parent, so one below `xmin` has ended with it. */
function afterSnapshot(position: LogPosition, snapshot: string): LogPosition {
  const { xmin } = partsOf(snapshot);
  const writes = position.writes.filter(({ xid }) => xid >= xmin);
  return { ...position, snapshot, writes, committed: position.committed.filter((xid) => xid >= xmin) };
}

/** Also subtransactions that still run, since snapshots don't list them. */
function endedBetween(earlier: string, later: string): readonly number[] {
  const [was, is] = [partsOf(earlier), partsOf(later)];
  const newer = Array.from({ length: is.xmax - was.xmax }, (_, at) => was.xmax + at);
  return [...was.running, ...newer].filter((xid) => !is.running.includes(xid));
}

/** Of `xmin:xmax:id,id`. */
function partsOf(snapshot: string): { readonly xmin: number; readonly xmax: number; readonly running: number[] } {
  const [xmin = 0, xmax = 0, ...running] = (snapshot.match(/\d+/g) ?? []).map(Number);
  return { xmin, xmax, running };
}
