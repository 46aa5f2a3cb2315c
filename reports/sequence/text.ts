/** A story as text: the lifelines and arrows on the left, and what each row means on the right. */
import { type Paint, painter, type Tone } from '../text/colour.ts';
import { escapeLine } from '../text/escape.ts';
import { formatCount, formatInstant, shortenIds } from '../text/format.ts';
import { wrapText } from '../text/wrap.ts';
import { withoutTimestamp } from './logs.ts';
import type { Featured } from './of-run.ts';
import { type LogLine, lifelinesOf, type StoryRow, type SubjectStory, unfolded } from './story.ts';

const width = 96;
const diagramWidthMax = 42;
const shownLogLines = 6;
const shownStackLines = 8;

/** Without colours, for the message of a failed test. */
export function storyText(story: SubjectStory): string {
  return featuredLines({ story }, painter(false)).join('\n');
}

/** `isWhole`: nothing is folded. */
export function featuredLines(
  { story, stack }: Omit<Featured, 'evidence'>,
  paint: Paint,
  isWhole = false,
): readonly string[] {
  const stackLines = (stack?.split('\n') ?? [])
    .slice(0, isWhole ? undefined : shownStackLines)
    .map((line) => `│ ${escapeLine(line)}`);
  if (story === undefined) return stackLines;
  const { title, gist, logLines } = story;
  const shown = isWhole ? logLines : logLines.slice(-shownLogLines);
  const omitted = story.omitted + logLines.length - shown.length;
  return [
    ...(stack === undefined ? [] : [...stackLines, '']),
    paint('quiet', `The story of ${escapeLine(shortenIds(title))}`),
    ...(gist === undefined ? [] : wrapText(escapeLine(gist), width, 3).map((line) => paint('strong', line))),
    '',
    ...diagram(isWhole ? unfolded(story.rows) : story.rows, paint),
    ...(shown.length === 0 ? [] : ['']),
    ...logText(shown, paint, isWhole),
    ...(omitted === 0 ? [] : [paint('quiet', `and ${formatCount(omitted)} more in the run's files`)]),
  ];
}

function logText(lines: readonly LogLine[], paint: Paint, isWhole: boolean): readonly string[] {
  const indent = Math.max(...lines.map(({ node }) => escapeLine(node).length));
  return lines.flatMap(({ node, line }) =>
    wrapText(
      escapeLine(isWhole ? line : shortenIds(withoutTimestamp(line))),
      Math.max(40, width - indent - 3),
      isWhole ? 10 : 2,
    ).map((part, index) => `${paint('quiet', `${(index === 0 ? escapeLine(node) : '').padEnd(indent)} │`)} ${part}`),
  );
}

function diagram(rows: readonly StoryRow[], paint: Paint): readonly string[] {
  const lifelines = lifelinesOf(rows);
  const { columns, heads } = layOut(lifelines.map(escapeLine));
  const idle = Array.from({ length: (columns.at(-1) ?? 0) + 1 }, (_, at) => (columns.includes(at) ? '│' : ' ')).join(
    '',
  );
  const margin = ' '.repeat(formatInstant(rows.at(-1)?.at ?? 0).length);
  const room = Math.max(30, width - margin.length - idle.length - 4);
  const columnOf = (name: string | undefined): number | undefined =>
    name === undefined ? undefined : columns[lifelines.indexOf(name)];
  const lines = rows.flatMap((row) => {
    const time = paint('quiet', row.kind === 'gap' ? margin : formatInstant(row.at).padStart(margin.length));
    if (row.kind === 'fault') return `${time}  ${paint('doubt', `╌╌ ${escapeLine(row.text)} ╌╌`)}`;
    const { at, sign } = signOf(row, columnOf(row.from), columnOf(row.to));
    const behind = row.kind === 'gap' ? idle.replaceAll('│', '┆') : idle;
    const isMarked = row.fault !== undefined || row.repeat !== undefined;
    const drawn = `${paint('quiet', behind.slice(0, at))}${isMarked ? paint('bad', sign) : sign}${paint('quiet', behind.slice(at + sign.length))}`;
    return labelOf(row, room, paint).map((line, index) =>
      index === 0 ? `${time}  ${drawn}  ${line}` : `${margin}  ${paint('quiet', idle)}  ${line}`,
    );
  });
  return [...heads.map((head) => `${margin}  ${head}`), ...lines];
}

/** The names stand side by side if they fit, and otherwise each a line below the one before. */
function layOut(names: readonly string[]): { readonly columns: readonly number[]; readonly heads: readonly string[] } {
  const cells = names.map((name) => `${name} `.padEnd(5));
  const columns = cells.map((_, index) => cells.slice(0, index).join('').length);
  if ((columns.at(-1) ?? 0) <= diagramWidthMax) return { columns, heads: [cells.join('').trimEnd()] };
  return {
    columns: names.map((_, index) => 4 * index),
    heads: names.map((name, index) => `${'│   '.repeat(index)}${name}`),
  };
}

function signOf(
  { kind, isLost }: StoryRow,
  from: number | undefined,
  to: number | undefined,
): { readonly at: number; readonly sign: string } {
  if (kind === 'gap') return { at: 0, sign: '' };
  if (from === undefined || to === undefined) return { at: from ?? to ?? 0, sign: kind === 'log' ? '≡' : '●' };
  if (from === to) return { at: from, sign: isLost === true ? '✗' : '↺' };
  const shaft = (kind === 'response' ? '╌' : '─').repeat(Math.abs(to - from) - (isLost === true ? 3 : 2));
  return from < to
    ? { at: from, sign: `├${shaft}${isLost === true ? '✗' : '►'}` }
    : { at: from - shaft.length - 1, sign: `${isLost === true ? '✗' : '◄'}${shaft}┤` };
}

function labelOf({ kind, text, outcome, fault, repeat }: StoryRow, room: number, paint: Paint): readonly string[] {
  const wrapped = (words: string, tone?: Tone): readonly string[] =>
    wrapText(escapeLine(words), room, 2).map((line) => (tone === undefined ? line : paint(tone, line)));
  const label = outcome === undefined ? text : `${text} → ${outcome}`;
  const lines = wrapped(label, kind === 'gap' || kind === 'log' ? 'quiet' : undefined);
  const marks = [repeat ?? [], fault ?? []].flat().join('; ');
  if (marks === '') return lines;
  const marked = [...lines, ...wrapped(`✗ ${marks}`, 'bad')];
  return label.length + marks.length + 4 <= room ? [marked.join('  ')] : marked;
}
