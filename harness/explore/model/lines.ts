/** Effects as text: `orders state=paid`, `stock changed left=-1`. Neither names nor values have spaces. */

export const tableOf = (line: string): string => line.split(' ', 1)[0] ?? '';

export function cellsIn(line: string): ReadonlyMap<string, string> {
  const words = line.split(' ').slice(1);
  return new Map(words.flatMap((word) => (word.includes('=') ? [word.split(/=(.*)/, 2) as [string, string]] : [])));
}

/** The table, and `changed` or `removed`. */
export const headOf = (line: string): string => /^\S+(?: (?:changed|removed)(?= |$))?/.exec(line)?.[0] ?? '';

export const withCells = (line: string, cells: Iterable<readonly [string, string]>): string =>
  [headOf(line), ...Array.from(cells, ([column, value]) => `${column}=${value}`)].join(' ');

/** The columns in which two lines differ. */
export function columnsBetween(one: string, other: string): readonly string[] {
  const [a, b] = [cellsIn(one), cellsIn(other)];
  return [...new Set([...a.keys(), ...b.keys()])].filter((column) => a.get(column) !== b.get(column));
}

/** Each line with the nearest of `others`, which is probably the same row in another state. Closest pairs go first. */
export function pairsOf(lines: readonly string[], others: readonly string[]): ReadonlyMap<number, number> {
  const candidates = lines.flatMap((line, at) =>
    others.flatMap((other, to) =>
      headOf(line) === headOf(other) ? { at, to, distance: columnsBetween(line, other).length } : [],
    ),
  );
  const pairs = new Map<number, number>();
  for (const { at, to } of candidates.sort((a, b) => a.distance - b.distance))
    if (!pairs.has(at) && ![...pairs.values()].includes(to)) pairs.set(at, to);
  return pairs;
}

type Cell = readonly [column: string, value: string];

const namingMax = 2;
const differingMax = 6;
/** By how well they tell the rows of a table apart. */
const naming = [/^(?:kind|type|template|subject|to|name|queue_?name|action|event)$/i, /^(?:state|status)$/i];

/** Defaults, and what is nested, seldom tell one row from another. */
const isTelling = ([column, value]: Cell): boolean => !/^(?:\*|0|false|)$/.test(value) && !/\..*\./.test(column);

function rankOf([column, value]: Cell): number {
  const byName = naming.findIndex((pattern) => pattern.test(column));
  return byName !== -1 ? byName : value.includes('$') ? 2 : /amount|cents|total/i.test(column) ? 3 : 4;
}

/**
 * Keeps the columns that differ from the same row in `others`, and up to two that say which row it is. `extra`: these
 * rows are no fault-free ones, so all their values differ. An entry for a refund must not accept one of twice as much.
 */
export function briefly(lines: readonly string[], others: readonly string[], side?: 'extra'): readonly string[] {
  const pairs = pairsOf(lines, others);
  return lines.map((line, at) => {
    const other = others[pairs.get(at) ?? -1];
    const cells = [...cellsIn(line)];
    const differing = other === undefined ? [] : columnsBetween(line, other);
    const isNew = (cell: Cell): boolean => headOf(line).endsWith(' changed') || (side === 'extra' && isTelling(cell));
    const isDiffering = (cell: Cell): boolean => (other === undefined ? isNew(cell) : differing.includes(cell[0]));
    const byRank = cells.toSorted((a, b) => rankOf(a) - rankOf(b));
    const names = byRank.filter(
      (cell) => !isDiffering(cell) && cell[1] !== '*' && (rankOf(cell) < 4 || cells.length < 4),
    );
    const shown = byRank.filter(isDiffering).slice(0, side === 'extra' ? undefined : differingMax);
    const kept = new Set([...shown, ...names.slice(0, namingMax)]);
    return withCells(
      line,
      cells.filter((cell) => kept.has(cell)),
    );
  });
}
