/** Makes a story short enough to read. A folded row keeps the rows that it stands for. */
import { formatCount, listOf, plural } from '../text/format.ts';
import { type StoryRow, unfolded, weights } from './story.ts';

const rowsWanted = 16;
/** Pinned rows are folded only beyond this, as in a storm of retries. The gap says so then. */
const rowsMax = 60;

export function fold(all: readonly StoryRow[]): readonly StoryRow[] {
  const rows = joinRuns(all, isSameArrow, bundleOf);
  const pinned = rows.flatMap(({ weight }, index) => (weight === weights.pinned ? index : []));
  // Among rows of one weight, those that are furthest from the trouble go first.
  const inTurn = rows
    .map((row, index) => ({
      row,
      distance: Math.min(rows.length - index, ...pinned.map((at) => Math.abs(at - index))),
      index,
    }))
    .sort((a, b) => a.row.weight - b.row.weight || b.distance - a.distance || b.index - a.index);
  const hidden = new Set<StoryRow | undefined>();
  let count = rows.length;
  for (const { row, index } of inTurn) {
    if (count <= (row.weight === weights.pinned ? rowsMax : row.weight === weights.step ? 2 * rowsWanted : rowsWanted))
      break;
    hidden.add(row);
    count -= Number(hidden.has(rows[index - 1])) + Number(hidden.has(rows[index + 1]));
  }
  return joinRuns(rows, (a, b) => hidden.has(a) && hidden.has(b), gapOf);
}

type Run = readonly [StoryRow, ...StoryRow[]];

function joinRuns(
  rows: readonly StoryRow[],
  belongTogether: (first: StoryRow, next: StoryRow) => boolean,
  join: (run: Run) => StoryRow,
): readonly StoryRow[] {
  const runs: [StoryRow, ...StoryRow[]][] = [];
  for (const row of rows) {
    const run = runs.at(-1);
    if (run !== undefined && belongTogether(run[0], row)) run.push(row);
    else runs.push([row]);
  }
  return runs.map((run) => (run.length === 1 ? run[0] : join(run)));
}

/** Requests that a fault hit share a row only if that row says everything about each of them. */
function isSameArrow(a: StoryRow, b: StoryRow): boolean {
  if (a.kind !== 'request' || b.kind !== 'request' || a.from !== b.from || a.to !== b.to) return false;
  if (a.weight < weights.step && b.weight < weights.step) return true;
  const isRepeat = ({ repeat }: StoryRow): boolean => repeat !== undefined;
  return a.text === b.text && a.outcome === b.outcome && a.fault === b.fault && isRepeat(a) === isRepeat(b);
}

function bundleOf(run: Run): StoryRow {
  const last = run.at(-1) ?? run[0];
  const weight = Math.max(...run.map((row) => row.weight));
  const common = { at: run[0].at, weight, folded: run };
  if (run.every(({ text, outcome }) => text === last.text && outcome === last.outcome))
    return { ...last, ...common, text: `${run.length} × ${last.text}` };
  const { outcome: _, ...main } = run.findLast((row) => row.weight === weight) ?? last;
  return { ...main, ...common, text: `${main.text} and ${run.length - 1} more` };
}

const nouns = { step: 'step', request: 'request', response: 'lost response', fault: 'fault', log: 'log line' } as const;

function gapOf(run: Run): StoryRow {
  const rows = unfolded(run);
  const counts = Object.entries(nouns).flatMap(([kind, noun]) => {
    const { length } = rows.filter((row) => row.kind === kind);
    return length === 0 ? [] : plural(length, noun);
  });
  const hit = rows.filter(({ fault }) => fault !== undefined).length;
  const gap: StoryRow = { kind: 'gap', at: run[0].at, text: listOf(counts), weight: weights.read, folded: rows };
  return hit === 0 ? gap : { ...gap, fault: `${formatCount(hit)} hit by faults` };
}
