/**
 * What the customer's reads show once a trial has settled. Rows don't show a stale cache, a search index or a service's
 * memory.
 */
import type { Ending } from '../../../core/evidence/exploration.ts';
import type { ToldStep } from '../../../core/evidence/steps.ts';
import { areSameState, type Effect, isBlob, isRecord, minus, showsProgress, withoutPolls } from '../model/index.ts';
import type { Rulings } from '../policy/index.ts';
import type { Comparison } from './compare.ts';
import { stateAfter } from './states.ts';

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

const rowsOf = (state: State): State =>
  state.filter((one) => (one.kind === 'rows' || isBlob(one)) && one.is === 'added');

/** Tell two states apart that have the same new rows. */
const writesOf = (state: State): State => state.filter((one) => isRecord(one) && showsProgress(one));

/** `states`: the fault-free ones, without what the comparison leaves out. */
export function oddReadsIn(
  { steps, readBack }: Seen,
  { compared, differences }: Comparison,
  states: readonly State[],
  rulings: Rulings,
): readonly OddRead[] {
  if (readBack === undefined || compared.told === 'another answer') return [];
  const { effects } = differences;
  const reached = statesReached(compared.told, steps, effects, states);
  const [first = 0] = reached;
  const ignoredWords = ignoredWordsOf(readBack.reads, states, rulings);
  return readBack.reads.flatMap(({ name, status, unlike: all }): OddRead | [] => {
    const isCompared = ({ field }: FieldDifference): boolean =>
      !rulings.isIgnored(`${tableOfRead(name)}.${field}`) && !ignoredWords.includes(lastWordOf(field));
    const unlike = all.map((fields) => fields?.filter(isCompared));
    const fields = unlike[reached.at(-1) ?? 0] ?? [];
    if (status === 429 || reached.some((state) => (unlike[state] ?? []).length === 0)) return [];
    if (status >= 500) return { name, is: 'failing', fields };
    const earlier = unlike.findLastIndex((some, state) => state < first && some?.length === 0);
    if (earlier !== -1)
      return { name, is: 'stale', fields, laterRows: laterRowsIn(effects, states[earlier], states[first]) };
    return readBack.hasAged && status !== 0 ? [] : { name, is: 'other', fields };
  });
}

/** Those that fit what the customer was told, and whose rows are nearest. Several, if the stores don't tell. */
function statesReached(
  told: Ending['told'],
  given: readonly ToldStep[],
  effects: State,
  states: readonly State[],
): readonly number[] {
  const rows = rowsOf(effects);
  const steps = withoutPolls(given);
  const answered = told === 'success' ? steps.length : steps.findIndex(({ outcome }) => outcome === 'no answer');
  const allowed = [...states.keys()].slice(answered, steps.length + 1);
  const distances = allowed.map((at) => {
    const usual = rowsOf(stateAfter(at, states));
    return minus(usual, rows).length + minus(rows, usual).length;
  });
  const nearest = allowed.filter((_, at) => distances[at] === Math.min(...distances));
  const equal = nearest.filter((at) => areSameState(writesOf(stateAfter(at, states)), writesOf(effects)));
  return equal.length > 0 ? equal : nearest;
}

function laterRowsIn(effects: State, earlier: State = [], later: State = []): OddRead['laterRows'] {
  const telling = areSameState(rowsOf(earlier), rowsOf(later)) ? writesOf : rowsOf;
  const added = minus(telling(later), telling(earlier));
  const gone = minus(telling(earlier), telling(later));
  const surplus = minus(telling(effects), telling(later));
  const lacking = minus(added, telling(effects)).length;
  if (minus(gone, surplus).length < gone.length) return undefined;
  if (lacking === 0) return 'all';
  return 2 * lacking < added.length ? 'most' : undefined;
}

const lastWordOf = (name: string): string => name.replace(/^.*\./, '').replaceAll('_', '').toLowerCase();

/**
 * A column that the user has called bookkeeping is that in a response too. But to ignore `jobs.status` says nothing of
 * a field `status` that may show `orders.status`.
 */
function ignoredWordsOf(reads: readonly ReadBack[], states: readonly State[], { ignored }: Rulings): readonly string[] {
  const compared = new Set(states.flat().flatMap(({ cells }) => [...cells.keys()].map(lastWordOf)));
  const isOfRead = (key: string): boolean => reads.some(({ name }) => key.startsWith(`${tableOfRead(name)}.`));
  return ignored
    .filter((key) => key.includes('.') && !key.endsWith('*') && !isOfRead(key))
    .map(lastWordOf)
    .filter((word) => !compared.has(word));
}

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
