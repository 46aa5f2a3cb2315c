/**
 * Which times hold the paused node's lease? Those that its job has set, and those that its heartbeats renew. Other
 * times must stay: an order that is six hours older may be cancelled, and without its key a job may be done twice.
 */
import { recordedSqlLength, type TrafficRecord } from '../../../core/evidence/traffic.ts';
import { isTableOf, objectsOf } from '../../plan/index.ts';
import {
  differingRows,
  type ExpiringKey,
  type Row,
  recentRows,
  type Snapshot,
  type Table,
} from '../../system/index.ts';
import { rowOf } from '../instance/index.ts';
import type { Write } from './node-writes.ts';
import { type Stamp, stampOfKey, stampsIn } from './stamps.ts';

export interface Stores {
  readonly snapshot: Snapshot;
  readonly expiring: readonly ExpiringKey[];
}

export interface Search {
  /** From before the node took its job, and of now. */
  readonly before: Stores;
  readonly now: Stores;
  readonly customers: readonly string[];
  /** The node's latest writes outside any job, and all that it has made since its claim, the claim included. */
  readonly heartbeats: readonly Write[];
  readonly ofJob: readonly Write[];
  readonly claim: readonly TrafficRecord[];
  /** Since 1970. */
  readonly claimedMs: number;
  readonly nowMs: number;
  /** The tables in which a finished customer leaves rows. */
  readonly lasting: readonly string[];
  roleOf(node: string): string;
  isOfOtherCustomer(text: string): boolean;
  /** Does any other worker send it too? */
  isCommon(word: string): boolean;
}

/** A node reads its clock before it sends the claim, and may round down to seconds. */
const clockSlackMs = 2000;
/** Two looks at one time to live differ by their round trips. */
const lifeSlackMs = 500;
const wordLeast = 4;

export function findLease(search: Search): { readonly ofJob: readonly Stamp[]; readonly ofNode: readonly Stamp[] } {
  const { before, now, nowMs, heartbeats, customers } = search;
  const { tables } = now.snapshot;
  const stampsOf = ({ name }: Table, rows: ReadonlyMap<string, Row>): readonly Stamp[] =>
    [...rows].flatMap(([key, row]) => stampsIn(name, key, row, nowMs));
  const keys = now.expiring.flatMap((key) => stampOfKey(key, nowMs));

  const earlierEnds = new Map(before.expiring.map((key) => [rowOf(key), key.endsMs]));
  const fresh = [
    ...keys.filter((key) => Math.abs(key.ms - (earlierEnds.get(rowOf(key)) ?? 0)) > lifeSlackMs),
    ...tables.flatMap((table) => {
      const earlier = before.snapshot.tables.find(({ name, kind }) => name === table.name && kind === table.kind);
      const [was, is] = differingRows(earlier, table);
      const old = new Set(stampsOf(table, was).map(identityOf));
      // The claim may have come during the first look.
      const isOwn = ({ words }: Stamp): boolean => customers.some((key) => words.some((word) => word.includes(key)));
      return stampsOf(table, is).filter((stamp) => !old.has(identityOf(stamp)) || isOwn(stamp));
    }),
  ];
  const ofJob = fresh.filter((stamp) => !search.isOfOtherCustomer(stamp.words.join(' ')) && isSetByJob(stamp, search));

  const renewed = tables.filter(({ name }) => heartbeats.some((write) => mayWriteTo(name, write, search)));
  const taken = new Set(ofJob.map(identityOf));
  const ofNode = [...keys, ...renewed.flatMap((table) => stampsOf(table, recentRows(table)))].filter(
    (stamp) => !taken.has(identityOf(stamp)) && heartbeats.some((write) => renews(write, stamp, search)),
  );
  return { ofJob, ofNode };
}

export const isUnrenewed = (earlier: Stamp, now: Stamp): boolean =>
  identityOf(earlier) === identityOf(now) && Math.abs(earlier.ms - now.ms) <= lifeSlackMs;

const identityOf = (stamp: Stamp): string => `${rowOf(stamp)}\n${stamp.cell?.column}\n${stamp.cell?.from}`;

const names = ({ record: { name = '' } }: Write, table: string): boolean =>
  objectsOf({ name }).some((object) => isTableOf(object, table));

/** Its text doesn't tell what it writes. */
const isScript = ({ record: { name = '' } }: Write): boolean => /^(?:EVAL|FCALL|SELECT|CALL|DO\b)/.test(name);

/** A record has only the beginning of a statement, and a prepared one is never sent again. */
const isCut = ({ record: { path = '' }, text }: Write): boolean =>
  path.length >= recordedSqlLength && !/\bset\b.*\bwhere\b/is.test(text);

function mayWriteTo(table: string, write: Write, { now, roleOf }: Search): boolean {
  if (names(write, table)) return true;
  const { protocol, to } = write.record;
  const isInItsStore = table.startsWith(`${roleOf(to)}/`) || (protocol !== 'redis' && !table.includes('/'));
  // A statement may name a partition or a view.
  const isIndirect = protocol !== 'redis' && !now.snapshot.tables.some(({ name }) => names(write, name));
  return isInItsStore && (isScript(write) || isIndirect);
}

/** Does this statement assign the column? A time is hardly ever compared for equality. */
export function assigns({ record: { protocol, name = '' }, text }: Write, path: string): boolean {
  const [column = ''] = path.split('.');
  if (protocol === 'redis' || name.startsWith('INSERT')) return true;
  return protocol === 'mongodb'
    ? text.includes(column)
    : new RegExp(`\\b${column.replace(/\W/g, '.')}["\`]?\\s*=`, 'i').test(text);
}

function maySet(write: Write, { table, cell, ms }: Stamp, search: Search): boolean {
  if (!mayWriteTo(table, write, search)) return false;
  if (cell === undefined || assigns(write, cell.column)) return true;
  const isUnseen = isScript(write) || (isCut(write) && !/creat|insert/i.test(cell.column));
  return isUnseen && ms > search.claimedMs - clockSlackMs;
}

/** A lock is gone once the job is done. What stays may be the mark that it is done, unless the claim has set it. */
function isSetByJob(stamp: Stamp, search: Search): boolean {
  const setters = search.ofJob.filter((write) => maySet(write, stamp, search));
  if (!search.lasting.includes(stamp.table)) return setters.length > 0;
  const isClaim = ({ record }: Write): boolean => search.claim.some(({ name }) => name === record.name);
  const naming = setters.filter((write) => names(write, stamp.table));
  return (naming.length > 0 || stamp.isLock ? naming : setters).some(isClaim);
}

/** The row has a value that only this node sends, such as its id or its token. */
function renews(write: Write, stamp: Stamp, search: Search): boolean {
  if (search.lasting.includes(stamp.table) || !maySet(write, stamp, search)) return false;
  const words = stamp.words.flatMap((word) => [word, word.replace(/^\d+ |^\["|"\]$/g, '')]);
  return words.some((word) => word.length >= wordLeast && write.text.includes(word) && !search.isCommon(word));
}
