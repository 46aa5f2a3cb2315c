/**
 * What the customer's reads show once a trial has settled. Rows don't show a stale cache, a search index or a service's
 * memory.
 */
import type { Ending } from '../../../core/evidence/exploration.ts';
import type { ToldStep } from '../../journeys/host/performance.ts';
import { type Effect, minus, withoutPolls } from '../model/index.ts';
import type { Rulings } from '../policy/index.ts';
import type { Comparison } from './compare.ts';

export interface FieldDifference {
  readonly field: string;
  /** `null`: the response lacks it. */
  readonly seen: string | null;
  readonly usual: string | null;
}

export interface ReadBack {
  /** Such as `GET /orders/:id`. */
  readonly name: string;
  readonly status: number;
  /** How it differs from that of fault-free customers after 0, 1, … steps. `null`: none was read in that state. */
  readonly unlike: readonly (readonly FieldDifference[] | null)[];
}

export interface ReadsBack {
  readonly reads: readonly ReadBack[];
  /** The rows had been aged, so what depends on their age differs. */
  readonly hasAged: boolean;
}

export interface OddRead {
  readonly name: string;
  /** `failing`: with a 5xx. `stale`: it is that of an earlier state. */
  readonly is: 'failing' | 'stale' | 'other';
  readonly fields: readonly FieldDifference[];
  /** Of a stale one: how many are there of the rows that the journey writes after that state. */
  readonly laterRows?: 'all' | 'most' | undefined;
}

interface Seen {
  readonly steps: readonly ToldStep[];
  readonly readBack?: ReadsBack;
}

/** If it differs, no other field is compared. */
export const statusField = 'http-status';

type State = readonly Effect[];

/** Its name in the lines of an ending and in the accept file, which have no spaces: `GET:/orders/:id`. */
export const tableOfRead = (name: string): string => name.replace(' ', ':').replace(/\s/g, '');

const rowsOf = (state: State = []): State => state.filter(({ kind, is }) => kind === 'rows' && is === 'added');

/** `states`: the fault-free ones, without what the comparison leaves out. */
export function oddReadsIn(
  { steps, readBack }: Seen,
  { compared, differences }: Comparison,
  states: readonly State[],
  rulings: Rulings,
): readonly OddRead[] {
  if (readBack === undefined || compared.told === 'another answer') return [];
  const rows = rowsOf(differences.effects);
  const reached = statesReached(compared.told, steps, rows, states);
  const [first = 0] = reached;
  return readBack.reads.flatMap(({ name, status, unlike: all }): OddRead | [] => {
    const unlike = all.map((fields) => fields?.filter(({ field }) => !isIgnored(name, field, rulings)));
    const fields = unlike[reached.at(-1) ?? 0] ?? [];
    if (status === 429 || reached.some((state) => (unlike[state] ?? []).length === 0)) return [];
    if (status >= 500) return { name, is: 'failing', fields };
    const earlier = unlike.findLastIndex((some, state) => state < first && some?.length === 0);
    if (earlier !== -1)
      return { name, is: 'stale', fields, laterRows: laterRowsIn(rows, states[earlier], states[first]) };
    const isCached = fields[0]?.field !== statusField && isSameInAllStates(unlike);
    return readBack.hasAged || isCached ? [] : { name, is: 'other', fields };
  });
}

/** Those that fit what the customer was told, and whose rows are nearest. Several, if a step adds no row. */
function statesReached(
  told: Ending['told'],
  given: readonly ToldStep[],
  rows: State,
  states: readonly State[],
): readonly number[] {
  const steps = withoutPolls(given);
  const answered = told === 'success' ? steps.length : steps.findIndex(({ outcome }) => outcome === 'no answer');
  const allowed = [...states.keys()].slice(answered, steps.length + 1);
  const distances = allowed.map((at) => {
    const usual = rowsOf(states[at]);
    return minus(usual, rows).length + minus(rows, usual).length;
  });
  return allowed.filter((_, at) => distances[at] === Math.min(...distances));
}

function laterRowsIn(rows: State, earlier: State | undefined, later: State | undefined): OddRead['laterRows'] {
  const added = minus(rowsOf(later), rowsOf(earlier));
  const gone = minus(rowsOf(earlier), rowsOf(later));
  const surplus = minus(rows, rowsOf(later));
  const lacking = minus(added, rows).length;
  if (minus(gone, surplus).length < gone.length) return undefined;
  if (lacking === 0) return 'all';
  return 2 * lacking < added.length ? 'most' : undefined;
}

/** Then a cache that nothing drops answers it, and a fault that costs the cache makes it fresher than usual. */
function isSameInAllStates(unlike: readonly (readonly FieldDifference[] | undefined)[]): boolean {
  const known = unlike.flatMap((fields) => (fields === undefined ? [] : JSON.stringify(fields)));
  return known.length > 1 && new Set(known).size === 1;
}

const lastWordOf = (name: string): string => name.replace(/^.*\./, '').replaceAll('_', '').toLowerCase();

/** A column that the user has called bookkeeping is that in a response too. */
const isIgnored = (read: string, field: string, rulings: Rulings): boolean =>
  rulings.isIgnored(`${tableOfRead(read)}.${field}`) ||
  rulings.ignored.some((key) => key.includes('.') && lastWordOf(key) === lastWordOf(field) && !key.endsWith('*'));

const fieldsInSummary = 2;
export const none = '(none)';

/** Of the first read of this sort. */
export function oddReadsInWords(reads: readonly OddRead[] | undefined, is: OddRead['is']): string | undefined {
  const read = reads?.find((one) => one.is === is);
  return read && `${inWords(read)}${is === 'stale' ? ', as in an earlier state' : ''}`;
}

function inWords({ name, fields }: OddRead): string {
  const [first] = fields;
  if (first?.field === statusField) return `${name} gets ${first.seen} instead of ${first.usual}`;
  const shown = fields
    .slice(0, fieldsInSummary)
    .map(({ field, seen, usual }) => `${field}=${seen ?? none} instead of ${usual ?? none}`);
  const more = fields.length > fieldsInSummary ? ', and more' : '';
  return `${name} shows ${shown.join(', ')}${more}`;
}
