/** The writes of a fault-free run, row by row, and how the run would end if one were lost or made twice. */

import { type Change, columnsBetween, namesId } from '../../../checkers/effects/index.ts';
import { differenceOf, type Masks } from '../effects/index.ts';

/** All that a run has changed so far, before any mask. */
export interface Look {
  readonly changes: readonly Change[];
  /** The position of the step that is under way, or has just ended. */
  readonly step: number;
}

/** What has happened to one row between two looks. An absent form: the row is as it was before the run. */
export interface Write {
  readonly row: Change;
  readonly step: number;
  readonly before: Change | undefined;
  readonly after: Change | undefined;
  readonly final: Change | undefined;
  /** Of the same row. */
  readonly later: readonly Write[];
}

export interface Mutant {
  readonly is: 'lost' | 'made twice';
  /** What takes the place of the row's final form. */
  readonly rows: readonly Change[];
  /** Empty: it is about the whole row. */
  readonly columns: readonly string[];
}

export const idOf = ({ kind, table, key }: Change): string => `${kind} ${table} ${key}`;

export function writesIn(looks: readonly Look[]): readonly Write[] {
  const sightings = looks.flatMap(({ changes }, at) => changes.map((change) => ({ change, at })));
  return [...Map.groupBy(sightings, ({ change }) => idOf(change)).values()].flatMap((seen) => {
    const forms = new Map(seen.map(({ change, at }) => [at, change]));
    const final = forms.get(looks.length - 1);
    return looks.reduceRight((later: readonly Write[], { step }, at) => {
      const [before, after] = [forms.get(at - 1), forms.get(at)];
      const row = after ?? before;
      if (row === undefined) return later;
      const write = { row, step, before, after, final, later };
      // A message that needs no response gets no look of its own.
      if (row.kind === 'topic')
        return [...Array<Write>(Math.max(0, countIn(after) - countIn(before))).fill(write), ...later];
      return before?.is === after?.is && columnsOf(write).length === 0 ? later : [write, ...later];
    }, []);
  });
}

const countIn = (topic: Change | undefined): number => topic?.messages ?? Number(topic !== undefined);

const isReference = (row: Change, column: string, { pointers }: Masks): boolean =>
  namesId(column) || pointers.has(row, column);

function columnsOf({ row, before, after }: Write): readonly string[] {
  const untouched = { ...row, cells: new Map<string, string>() };
  const renewed = [...(after?.freshIds ?? [])].flatMap(([column, id]) =>
    before?.freshIds?.get(column) === id ? [] : column,
  );
  return [...new Set([...columnsBetween(before ?? untouched, after ?? untouched), ...renewed])];
}

/**
 * None for what is harmless when it is repeated, or whose loss a later write makes good. `isUpserted`: a second write
 * would meet the row of the first, and may add to any of its numbers.
 */
export function mutantsOf(write: Write, isUpserted: boolean, masks: Masks): readonly Mutant[] {
  const { row, before, after, final, later } = write;
  const lost = (...rows: Change[]): Mutant => ({ is: 'lost', rows, columns: [] });
  if (row.kind === 'topic') return [countIn(final) > 1 ? lost({ ...row, messages: countIn(final) - 1 }) : lost()];
  const isRemoval = after === undefined ? row.is === 'added' : after.is === 'removed';
  if (isRemoval) return later.length > 0 ? [] : [before === undefined ? lost() : lost(before)];
  if (row.is === 'removed' || final?.is === 'removed' || (final === undefined && row.is === 'added')) return [];
  if (row.is === 'changed' || before !== undefined) return ofCells(write, final ?? { ...row, cells: new Map() }, masks);
  if (row.kind === 'cache' || final === undefined) return [];
  const sums = [...final.cells].filter(
    ([column, value]) => isUpserted && !isReference(row, column, masks) && Math.abs(Number(value)) > 0,
  );
  const doubled = sums.map(([column, value]): Mutant => {
    const cells = new Map(final.cells).set(column, String(2 * Number(value)));
    return { is: 'made twice', rows: [{ ...final, cells }], columns: [column] };
  });
  return [lost(), { is: 'made twice', rows: [final, final], columns: [] }, ...doubled];
}

function ofCells(write: Write, final: Change, masks: Masks): readonly Mutant[] {
  const { row, before, after, later } = write;
  // A row that was there before has differences, which begin at 0.
  const numberIn = (form: Change | undefined, column: string): string | undefined =>
    form?.cells.get(column)?.replace(/^\+/, '') ?? (row.is === 'changed' ? '0' : undefined);
  /** The final number, without the way from one form to the other. */
  const without = (column: string, from: Change | undefined, to: Change | undefined): string | undefined => {
    const way = differenceOf(numberIn(from, column), numberIn(to, column))?.replace(/^\+/, '');
    const rest = differenceOf(way, numberIn(final, column));
    return row.is === 'changed' ? rest : rest?.replace(/^\+/, '');
  };
  const mutant = (
    is: Mutant['is'],
    columns: readonly string[],
    valueIn: (column: string) => string | undefined,
  ): Mutant => {
    const cells = new Map(final.cells);
    for (const column of columns) {
      const value = valueIn(column);
      if (value === undefined || (value === '0' && row.is === 'changed')) cells.delete(column);
      else cells.set(column, value);
    }
    const { cursors: _, epochs: __, ...plain } = final;
    return { is, columns, rows: [{ ...plain, cells }] };
  };
  // A reference is set, and so is all that a cache keeps. Any other number may have been added to.
  const moved = columnsOf(write).filter(
    (column) =>
      row.kind !== 'cache' && !isReference(row, column, masks) && without(column, before, after) !== undefined,
  );
  const overwritten = new Set(later.flatMap(columnsOf));
  const lasting = columnsOf(write).filter((column) => moved.includes(column) || !overwritten.has(column));
  return [
    mutant('lost', lasting, (column) =>
      moved.includes(column) ? without(column, before, after) : before?.cells.get(column),
    ),
    mutant('made twice', moved, (column) => without(column, after, before)),
  ].filter(({ columns }) => columns.length > 0);
}
