/** The coverage table that every output shows: a row for each seam, and a column for each nemesis. */
import type { CoverageEntry } from '../../core/evidence/coverage.ts';
import { formatCount, plural } from '../text/format.ts';
import type { ReportInput } from '../types.ts';

type State = CoverageEntry['state'];
/** `undefined`: the plan has no such fault. */
export type Cell = State | 'partly left out' | undefined;

export interface Row {
  readonly seam: string;
  readonly cells: readonly Cell[];
}

export interface CoverageTable {
  readonly hit: number;
  /** Without the entries that are left out or don't apply. */
  readonly planned: number;
  readonly headline: string;
  readonly nemeses: readonly string[];
  /** Without those that are entirely left out. */
  readonly rows: readonly Row[];
  /** One sentence for each reason why entries were not hit, the worst first. */
  readonly reasons: readonly string[];
}

const cellWords: Readonly<Record<NonNullable<Cell>, string>> = {
  hit: 'hit',
  'not hit': 'NOT HIT',
  'partly left out': 'partly',
  'left out': 'left out',
  'does not apply': 'n/a',
};
const reasonTitles = [
  ['not hit', 'Not hit'],
  ['left out', 'Left out'],
  ['does not apply', "Doesn't apply"],
] as const;

export const cellText = (cell: Cell): string => (cell === undefined ? '·' : cellWords[cell]);

export const inState = (entries: readonly CoverageEntry[], wanted: State): readonly CoverageEntry[] =>
  entries.filter(({ state }) => state === wanted);

/** Follows the verdict: ` with --skip kill`. Empty for a whole plan. */
export function scopeOf({ evidence: { coverage } }: ReportInput): string {
  return coverage?.scope.length ? ` with ${coverage.scope.join(', ')}` : '';
}

export function coverageIn({ evidence: { coverage } }: ReportInput): CoverageTable | undefined {
  if (coverage === undefined) return undefined;
  const { entries } = coverage;
  const nemeses = [...new Set(entries.map(({ nemesis }) => nemesis))];
  const seams = Map.groupBy(entries, ({ seam }) => seam);
  const rows = [...seams]
    .filter(([, own]) => own.some(({ state }) => state !== 'left out'))
    .map(([seam, own]) => ({
      seam,
      cells: nemeses.map((column) => cellOf(own.filter(({ nemesis }) => nemesis === column))),
    }));
  const hit = inState(entries, 'hit').length;
  const planned = hit + inState(entries, 'not hit').length;
  const leftOut = rows.length < seams.size ? `; ${plural(seams.size - rows.length, 'seam')} left out` : '';
  const headline = `${formatCount(hit)} of ${plural(planned, 'trial')} of the plan hit${leftOut}`;
  return { hit, planned, headline, nemeses, rows, reasons: reasonsOf(entries) };
}

function cellOf(entries: readonly CoverageEntry[]): Cell {
  const states = new Set(entries.map(({ state }) => state));
  if (states.has('not hit')) return 'not hit';
  if (states.has('left out')) return states.has('hit') ? 'partly left out' : 'left out';
  return states.has('hit') ? 'hit' : entries[0]?.state;
}

/** `3 × lost-response, 1 × kill`. */
export function countsByNemesis(faults: readonly { readonly nemesis: string }[]): string {
  const kinds = Map.groupBy(faults, ({ nemesis }) => nemesis);
  return [...kinds].map(([nemesis, own]) => `${formatCount(own.length)} × ${nemesis}`).join(', ');
}

export function reasonsOf(entries: readonly CoverageEntry[]): readonly string[] {
  return reasonTitles.flatMap(([state, title]) =>
    [...Map.groupBy(inState(entries, state), ({ why = '' }) => why)].map(([why, own]) =>
      why.startsWith(`${state} by `)
        ? `${title}${why.slice(state.length)}: ${countsByNemesis(own)}.`
        : `${title} (${countsByNemesis(own)})${why && `: ${why}`}.`,
    ),
  );
}
