/** The table seam × failure of each journey. A cell has passed only if its trial was run. */
import { type Exploration, hasNoFault, isCompensated, type Seam, type Trial } from '../../core/evidence/exploration.ts';
import type { Verdict } from '../../core/history/index.ts';
import { verdictMark } from '../text/colour.ts';
import { formatCount, plural } from '../text/format.ts';
import type { ShownEnding } from './endings.ts';

export interface Cell {
  readonly trial: Trial;
  readonly state: 'broken' | 'to review' | 'accepted' | 'compensated' | 'passed' | 'not reached' | 'skipped';
  /** `undefined`: it was not made, and the verdict doesn't need it. */
  readonly verdict: Verdict | undefined;
  /** `✗A`. The key explains it. */
  readonly sign: string;
  /** The state, and why the trial was not run. */
  readonly meaning: string;
  /** The worst first. */
  readonly endings: readonly ShownEnding[];
}

export interface Row {
  readonly seam: Seam;
  /** By failure. One that can't happen at this seam has none. */
  readonly cells: ReadonlyMap<string, Cell>;
}

export interface Table {
  readonly journey: string;
  /** Without faults. */
  readonly effects: readonly string[];
  readonly passing: readonly string[];
  /** `18 seams, 31 trials run`, or `29 of 31` if required ones were not. */
  readonly figures: string;
  readonly columns: Exploration['failures'];
  readonly rows: readonly Row[];
  readonly pairs: readonly Cell[];
}

export const states = { invalid: 'broken', unknown: 'to review', valid: 'accepted' } as const;

/** A trial without an ending gets a plain tick only if none of these applies. */
const marks: readonly { applies(trial: Trial): unknown; readonly cell: Pick<Cell, 'sign' | 'verdict' | 'meaning'> }[] =
  [
    {
      applies: ({ suspects }) => suspects?.length,
      cell: { sign: verdictMark.unknown, verdict: 'unknown', meaning: 'differed only in what the questions name' },
    },
    {
      applies: ({ crashes }) => crashes?.length,
      cell: { sign: `${verdictMark.valid}†`, verdict: 'valid', meaning: 'passed, but a service crashed' },
    },
    {
      applies: ({ isAged }) => isAged,
      cell: { sign: `${verdictMark.valid}~`, verdict: 'valid', meaning: 'passed after ageing' },
    },
  ];

/** One for each trial. */
export function cellsOf({ trials }: Exploration, all: readonly ShownEnding[]): readonly Cell[] {
  const notes = notesOf(trials);
  return trials.map((trial): Cell => {
    const endings = all.filter(({ id }) => trial.endings.includes(id));
    const known = endings.map(({ verdict }) => verdict);
    // An ending that the exploration doesn't describe was still not expected.
    const isOpen = known.includes('unknown') || endings.length < trial.endings.length;
    const verdict = known.includes('invalid') ? 'invalid' : isOpen ? 'unknown' : 'valid';
    if (verdict === 'valid' && trial.status !== 'made') {
      const meaning = whyNotMade(trial);
      const open = trial.isRequired ? 'unknown' : undefined;
      return { trial, endings, state: trial.status, verdict: open, meaning, sign: notes.get(meaning) ?? '' };
    }
    const isUndone = verdict === 'valid' && endings.every(isCompensated);
    const state = trial.endings.length === 0 ? 'passed' : isUndone ? 'compensated' : states[verdict];
    const mark = state === 'passed' ? marks.find(({ applies }) => applies(trial)) : undefined;
    if (mark !== undefined) return { trial, endings, state, ...mark.cell };
    const letters = endings.filter((ending) => ending.verdict === verdict).map(({ letter }) => letter);
    return { trial, endings, state, verdict, meaning: state, sign: verdictMark[verdict] + letters.join(',') };
  });
}

function whyNotMade({ status, why, isRequired, leftOutBy }: Trial): string {
  if (leftOutBy === 'sample') return `not run: ${why}`;
  if (leftOutBy === 'reduction') return `outside the plan: ${why}`;
  return `${status}${isRequired && status === 'skipped' ? ', though required' : ''}${why === undefined ? '' : `: ${why}`}`;
}

const raised = (count: number): string => String(count).replace(/\d/g, (digit) => '⁰¹²³⁴⁵⁶⁷⁸⁹'.charAt(Number(digit)));

/** A sign for each reason. The most frequent one needs no number. */
function notesOf(trials: readonly Trial[]): ReadonlyMap<string, string> {
  const unmade = trials.filter(({ status }) => status !== 'made');
  return new Map(
    [...Map.groupBy(unmade, (trial) => (trial.leftOutBy === 'sample' ? '≈' : isLeftOut(trial) ? '-' : '!'))].flatMap(
      ([sign, some]) =>
        [...Map.groupBy(some, whyNotMade)]
          .sort(([, a], [, b]) => b.length - a.length)
          .map(([why], position) => [why, position === 0 ? sign : sign + raised(position + 1)] as const),
    ),
  );
}

const isLeftOut = ({ status, isRequired, endings }: Trial): boolean =>
  status === 'skipped' && !isRequired && endings.length === 0;

export const linkOf = ({ from, to }: Seam): string => `${from} → ${to}`;
const seamKey = ({ from, to, request }: Seam): string => JSON.stringify([from, to, request]);

export function tablesOf({ journeys, failures }: Exploration, cells: readonly Cell[]): readonly Table[] {
  return journeys.map(({ name, seams, effects, passing = [] }) => {
    const own = cells.filter(({ trial }) => trial.journey === name && !hasNoFault(trial));
    const rows = new Map(seams.map((seam) => [seamKey(seam), { seam, cells: new Map<string, Cell>() }]));
    for (const cell of own) {
      const [first, second] = cell.trial.failures;
      if (first !== undefined && second === undefined) rows.get(seamKey(first.seam))?.cells.set(first.failure, cell);
    }
    const made = own.filter(({ trial }) => trial.status === 'made').length;
    const due = own.filter(({ trial }) => trial.isPlanned || !isLeftOut(trial)).length;
    return {
      journey: name,
      effects,
      passing,
      figures: `${plural(seams.length, 'seam')}, ${made < due ? `${formatCount(made)} of ` : ''}${plural(due, 'trial')} run`,
      columns: failures.filter((failure) => [...rows.values()].some((row) => row.cells.has(failure.name))),
      rows: [...rows.values()],
      pairs: own.filter(({ trial }) => trial.failures.length > 1),
    };
  });
}

const isTried = (cell: Cell | undefined): cell is Cell =>
  cell !== undefined && (cell.state !== 'skipped' || cell.trial.tries > 0);

/** The statements of one transaction are one row, as far as their trials end alike. */
function byTransaction(rows: readonly Row[]): readonly Row[] {
  const groups: Row[][] = [];
  const endAlike = (one: Row, other: Row): boolean =>
    one.seam.transaction !== undefined &&
    one.seam.transaction === other.seam.transaction &&
    [...one.cells].every(([failure, cell]) => {
      const twin = other.cells.get(failure);
      return !isTried(cell) || !isTried(twin) || twin.sign === cell.sign;
    });
  for (const row of rows) {
    const group = groups.find((some) => some.every((other) => endAlike(row, other)));
    if (group === undefined) groups.push([row]);
    else group.push(row);
  }
  return groups.map((group) => {
    const { seam } = group.at(-1) as Row;
    const cells = group
      .flatMap((row) => [...row.cells])
      .sort(([, a], [, b]) => Number(isTried(a)) - Number(isTried(b)));
    const more = group.length === 1 ? '' : `, and ${group.length - 1} before it in its transaction`;
    return { seam: { ...seam, request: seam.request + more }, cells: new Map(cells) };
  });
}

const rowsMax = 25;
const heldPairsMax = 5;

/** Without what was never tried, and in a long table also without what held. `omitted` counts that, in words. */
export function shortened(table: Table): Table & { readonly omitted: string } {
  const isNotable = (cell: Cell): boolean =>
    isTried(cell) && (cell.state !== 'passed' || cell.verdict !== 'valid' || cell.trial.crashes !== undefined);
  const tried = table.rows.filter(({ cells }) => [...cells.values()].some(isTried));
  const rows = tried.length <= rowsMax ? tried : tried.filter(({ cells }) => [...cells.values()].some(isNotable));
  const columns = table.columns.filter(({ name }) => tried.some(({ cells }) => isTried(cells.get(name))));
  const pairs = table.pairs.filter(
    ({ state, verdict }) => table.pairs.length <= heldPairsMax || state !== 'passed' || verdict !== 'valid',
  );
  const omitted = (
    [
      [tried.length - rows.length, 'seam', 'where all trials passed'],
      [table.pairs.length - pairs.length, 'pair', 'of failures that passed'],
      [table.rows.length - tried.length, 'seam', 'not tried'],
      [table.columns.length - columns.length, 'kind', 'of failure not tried'],
    ] as const
  ).flatMap(([count, noun, rest]) => (count === 0 ? [] : `${plural(count, noun)} ${rest}`));
  return { ...table, rows: byTransaction(rows), columns, pairs, omitted: omitted.join(', ') };
}

const keyOrder: readonly Cell['state'][] = [
  'broken',
  'to review',
  'accepted',
  'compensated',
  'passed',
  'not reached',
  'skipped',
];

/** What the signs mean, with the number of trials that have each. */
export function keyOf(cells: readonly Cell[]): readonly Pick<Cell, 'sign' | 'verdict' | 'meaning'>[] {
  const shown = cells.filter(({ trial }) => !hasNoFault(trial));
  const sorted = shown.toSorted(
    (a, b) =>
      keyOrder.indexOf(a.state) - keyOrder.indexOf(b.state) ||
      a.sign.length - b.sign.length ||
      a.sign.localeCompare(b.sign, 'en'),
  );
  return [...Map.groupBy(sorted, ({ meaning }) => meaning).values()].flatMap((same) =>
    same.slice(0, 1).map(({ sign, verdict, meaning }) => ({
      sign,
      verdict,
      meaning: `${plural(same.length, 'trial')} ${meaning}${/[A-Z]/.test(sign) ? '; the letter names the ending' : ''}`,
    })),
  );
}
