/** The coverage table and the proofs in the terminal. */
import { type Paint, verdictTone } from '../text/colour.ts';
import { escapeLine } from '../text/escape.ts';
import { wrapText } from '../text/wrap.ts';
import { type ProofResult, proofMarks } from './proofs.ts';
import { type Cell, type CoverageTable, cellText, type Row } from './table.ts';

const width = 98;
const maxUnfoldedRows = 25;
const leastSeamWidth = 30;
const everyLine = Number.POSITIVE_INFINITY;

export function coverageLines(table: CoverageTable, paint: Paint, isWhole = false): readonly string[] {
  const rows = isWhole || table.rows.length <= maxUnfoldedRows ? table.rows : foldedByLink(table.rows);
  const hint = rows.length < table.rows.length ? paint('quiet', ' (--verbose lists each seam)') : '';
  return [
    `${paint('strong', table.headline)}${hint}`,
    ...(rows.length === 0 ? [] : gridLines(table.nemeses, rows, paint)),
    ...table.reasons.flatMap((reason) => hanging(reason, width)).map((line) => paint('quiet', line)),
  ];
}

function gridLines(nemeses: readonly string[], rows: readonly Row[], paint: Paint): readonly string[] {
  // A heading breaks at its hyphen, which leaves more room for the seams.
  const columns = nemeses.map(escapeLine).map((name, at) => {
    const top = name.slice(0, name.indexOf('-') + 1);
    const bottom = name.slice(top.length);
    const texts = [top, bottom, ...rows.map(({ cells }) => cellText(cells[at]))];
    return { top, bottom, size: Math.max(...texts.map(({ length }) => length)) };
  });
  const room = Math.max(leastSeamWidth, width - columns.reduce((sum, { size }) => sum + size + 2, 0));
  const seamWidth = Math.min(room, Math.max(...rows.map(({ seam }) => escapeLine(seam).length)));
  const line = (seam: string, cells: readonly string[]): string => [seam.padEnd(seamWidth), ...cells].join('  ');
  const headings = (['top', 'bottom'] as const).map((part) => columns.map((one) => one[part].padEnd(one.size)));
  return [
    ...headings.filter((words) => words.join('').trim() !== '').map((words) => paint('quiet', line('', words))),
    ...rows.flatMap(({ seam, cells }) => {
      const [first = '', ...rest] = hanging(seam, room);
      const painted = columns.map(({ size }, at) => paint(toneOf(cells[at]), cellText(cells[at]).padEnd(size)));
      return [line(first, painted), ...rest];
    }),
  ];
}

const toneOf = (cell: Cell) => (cell === 'hit' ? 'good' : cell === 'not hit' ? 'doubt' : 'quiet');

function hanging(text: string, room: number): readonly string[] {
  return wrapText(escapeLine(text), room - 2, everyLine).map((line, at) => (at === 0 ? line : `  ${line}`));
}

/** Rows fold if they are all hit, or if the same columns are left out or don't apply, as after `--skip kill`. */
function foldedByLink(rows: readonly Row[]): readonly Row[] {
  const linkOf = ({ seam }: Row): string | undefined => /\([^()]+ → [^()]+\)$/.exec(seam)?.[0];
  const groups = Map.groupBy(rows, (row) =>
    linkOf(row) === undefined || row.cells.includes('not hit')
      ? row
      : [linkOf(row), ...row.cells.map((cell) => cell ?? 'hit')].join(),
  );
  return [...groups.values()].flatMap((alike) => {
    const [first] = alike;
    if (first === undefined || alike.length === 1) return alike;
    const cells = first.cells.map((_, at) => alike.map((row) => row.cells[at]).find(Boolean));
    return { seam: `${alike.length} seams ${linkOf(first)}`, cells };
  });
}

export function proofLines(proofs: readonly ProofResult[], paint: Paint): readonly string[] {
  const indent = 4 + Math.max(...proofs.map(({ title }) => title.length));
  return proofs.flatMap(({ title, state, summary }) => {
    const { sign, verdict } = proofMarks[state];
    const label = `${paint(verdict ? verdictTone[verdict] : 'quiet', sign)} ${paint('strong', title.padEnd(indent - 2))}`;
    return wrapText(escapeLine(summary), width - indent, everyLine).map(
      (line, at) => `${at === 0 ? label : ' '.repeat(indent)}${line}`,
    );
  });
}
