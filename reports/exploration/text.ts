/** An exploration as text. The verdict and its reason come last, because a terminal shows the end. */
import type { Verdict } from '../../core/history/index.ts';
import { painter, verdictMark, verdictTone } from '../text/colour.ts';
import { plural } from '../text/format.ts';
import { snippetLines } from './ending-text.ts';
import type { ShownEnding } from './endings.ts';
import { clipped, endingLines, findingLines, findingTitleLines, shortFindingLines } from './finding-text.ts';
import type { ShownFinding } from './findings.ts';
import { masked } from './learned.ts';
import { learnedLines } from './learned-text.ts';
import { hanging, type TextStyle, tableParagraphs } from './table-text.ts';
import { type ExplorationView, verdictOfResult } from './view.ts';

/** With the verdict and the paths below it, that is 80 lines. */
const linesMax = 68;

interface Layout {
  readonly hasGrid: boolean;
  /** Of the others, only the titles are shown. */
  readonly toldMax: number;
  readonly findingsMax: number;
  /** Of each note, and of each list of what was not compared. */
  readonly noteLinesMax: number;
}

const endless = Number.POSITIVE_INFINITY;
const roomy: Layout = { hasGrid: true, toldMax: endless, findingsMax: 26, noteLinesMax: 12 };
const tight: Layout = { ...roomy, hasGrid: false, noteLinesMax: 1 };
const whole: Layout = { ...roomy, findingsMax: endless, noteLinesMax: endless };

/** The first that fits is taken. The table goes before the findings do, since those tell what to fix. */
const layouts: readonly Layout[] = [
  roomy,
  { ...roomy, noteLinesMax: 2 },
  tight,
  ...[5, 3, 2].map((toldMax): Layout => ({ ...tight, toldMax })),
  ...[26, 12, 8, 3].map((findingsMax): Layout => ({ ...tight, toldMax: 1, findingsMax })),
];

export function explorationParagraphs(view: ExplorationView, style: TextStyle): readonly (readonly string[])[] {
  let paragraphs: readonly (readonly string[])[] = [];
  for (const layout of style.isWhole ? [whole] : layouts) {
    paragraphs = paragraphsOf(view, style, layout).filter((lines) => lines.length > 0);
    if (paragraphs.flat().length + paragraphs.length <= linesMax) break;
  }
  return paragraphs;
}

const toldLines = (finding: ShownFinding, { acceptFile }: ExplorationView, style: TextStyle): readonly string[] =>
  style.isWhole ? findingLines(finding, acceptFile, style, true) : shortFindingLines(finding, style);

function paragraphsOf(view: ExplorationView, style: TextStyle, layout: Layout): readonly (readonly string[])[] {
  const { paint, isWhole } = style;
  const quiet = (line: string): string => paint('quiet', line);
  const note = (title: string, text: string): readonly string[] =>
    clipped(hanging(quiet(title), title.length, text, quiet), layout.noteLinesMax);
  // What fails the run is told also behind findings about money.
  const failing = view.findings.findIndex(({ verdict, isSettled }) => verdict === 'invalid' && !isSettled);
  const shown = view.findings.slice(0, Math.max(layout.findingsMax, failing + 1));
  const isTold = (at: number): boolean => at === failing || (at < failing ? at + 1 : at) < layout.toldMax;
  const more = view.findings.length - shown.length;
  return [
    ...tableParagraphs(view, style, layout.hasGrid),
    layout.hasGrid ? [] : [quiet('The HTML report and --verbose have the table of seams.')],
    [
      ...questionLines(withoutHeadline(view), style),
      ...view.notices.flatMap((text) => note('Note: ', text)),
      ...(isWhole ? [] : view.learned.notCompared).flatMap((text) => note('Not compared: ', text)),
    ],
    isWhole ? learnedLines(view.learned, style) : [],
    ...shown.map((finding, at) => (isTold(at) ? toldLines(finding, view, style) : findingTitleLines(finding, style))),
    more === 0 ? [] : [quiet(`And ${plural(more, 'more finding')} in the report.`)],
  ];
}

/** The verdict's reason stands below the verdict. Only a question is repeated, above the lines that answer it. */
function withoutHeadline(view: ExplorationView): ExplorationView {
  const { doubts, headline, answers, rechecked } = view;
  if (answers !== undefined || rechecked.length > 0) return view;
  return { ...view, doubts: doubts.filter((text) => !headline.endsWith(text)) };
}

const questionLines = ({ doubts, answers }: ExplorationView, style: TextStyle): readonly string[] => [
  ...doubts.flatMap((text) => hanging(`${style.paint('doubt', verdictMark.unknown)} `, 2, text)),
  ...(answers === undefined ? [] : snippetLines(answers, style, '  ')),
];

interface LoadParagraphs {
  readonly findings: readonly (readonly string[])[];
  /** Doubts, questions, and what was not compared. */
  readonly notes: readonly string[];
}

export function loadParagraphs(view: ExplorationView, style: TextStyle): LoadParagraphs {
  const { notices, learned } = view;
  const quiet = (line: string): string => style.paint('quiet', line);
  const note = (title: string, text: string): readonly string[] => hanging(quiet(title), title.length, text, quiet);
  return {
    findings: view.findings.map((finding) => toldLines(finding, view, style)),
    notes: [
      ...questionLines(view, style),
      ...notices.flatMap((text) => note('Note: ', text)),
      ...(style.isWhole
        ? learnedLines(learned, style)
        : // Ids and times would fill the screen.
          learned.notCompared.flatMap((text) => (text.endsWith(`(${masked})`) ? [] : note('Not compared: ', text)))),
    ],
  };
}

export function conclusionLines(view: ExplorationView, verdict: Verdict, style: TextStyle): readonly string[] {
  const { paint } = style;
  // The verdict of a few trials would be taken for that of the system.
  if (view.rechecked.length > 0) return [...recheckLines(view, style), ...hanging('', 0, view.figures)];
  const word = `${verdictMark[verdict]} ${verdict.toUpperCase()}${view.scope}`;
  return [
    ...hanging(`${paint(verdictTone[verdict], paint('strong', word))}  `, word.length + 2, view.figures),
    ...headlineLines(view, style),
  ];
}

/** A single finding stands just above the verdict. Of several, the worst may have left the screen. */
export const headlineLines = (
  { worst, findings, headline }: ExplorationView,
  { paint }: TextStyle,
): readonly string[] =>
  worst && findings.length === 1 ? [] : hanging('  ', 2, headline, (line) => paint('strong', line));

export function recheckLines({ rechecked }: ExplorationView, { paint }: TextStyle): readonly string[] {
  return rechecked.flatMap(({ id, headline, result, why }) => {
    const verdict = verdictOfResult[result];
    const word = `${verdictMark[verdict]} ${result.toUpperCase()}`;
    return [
      ...hanging(`${paint(verdictTone[verdict], paint('strong', word))}  `, word.length + 2, `${id}: ${why}.`),
      ...hanging('  ', 2, headline, (line) => paint('quiet', line)),
    ];
  });
}

export const plainStyle: TextStyle = { paint: painter(false), isWhole: false };

/** These two are for a CI system. */
export const endingText = (ending: ShownEnding, { acceptFile }: ExplorationView, hasStory: boolean): string =>
  endingLines(ending, acceptFile, plainStyle, hasStory).join('\n');

export const findingText = (finding: ShownFinding, { acceptFile }: ExplorationView): string =>
  findingLines(finding, acceptFile, plainStyle, false).join('\n');
