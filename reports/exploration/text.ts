/** An exploration as text. The verdict and its reason come last, because a terminal shows the end. */
import type { Verdict } from '../../core/history/index.ts';
import { painter, verdictMark, verdictTone } from '../text/colour.ts';
import { plural } from '../text/format.ts';
import { quietLines, snippetLines } from './ending-text.ts';
import type { ShownEnding } from './endings.ts';
import { type Detail, endingLines, findingLines } from './finding-text.ts';
import type { ShownFinding } from './findings.ts';
import { masked } from './learned.ts';
import { learnedLines } from './learned-text.ts';
import { hanging, type TextStyle, tableParagraphs } from './table-text.ts';
import { type ExplorationView, verdictOfResult } from './view.ts';

/** With the verdict and the paths below it, that is 80 lines. */
const linesMax = 68;

interface Layout {
  readonly hasGrid: boolean;
  /** Of the first findings, and of all others. */
  readonly details: readonly Detail[];
  readonly rest: Detail;
  readonly findingsMax: number;
  /** Of each note, and of each list of what was not compared. */
  readonly noteLinesMax: number;
  /** The first finding that fails the run is printed in full, wherever it stands. */
  readonly hasFullFailure?: true;
}

const roomy: Layout = { hasGrid: true, details: [], rest: 'head', findingsMax: 26, noteLinesMax: 2 };
const tight: Layout = { ...roomy, hasGrid: false, noteLinesMax: 1 };
const heads = (length: number): readonly Detail[] => Array.from({ length }, () => 'head');

/** The first that fits is taken. The table goes before the findings' rows do, since those tell what to fix. */
const layouts: readonly Layout[] = [
  { ...roomy, details: ['full'], rest: 'difference', noteLinesMax: 12 },
  { ...roomy, details: ['full'] },
  { ...roomy, hasGrid: false, details: ['full'], rest: 'difference' },
  { ...roomy, rest: 'difference' },
  { ...tight, rest: 'difference' },
  { ...tight, details: ['difference', 'difference'] },
  { ...tight, details: ['difference'] },
  tight,
  ...[5, 3, 2, 1].map((count): Layout => ({ ...tight, details: heads(count), rest: 'headline' })),
  ...[3, 2].map((count): Layout => ({ ...tight, details: heads(count), rest: 'title' })),
  ...[26, 12, 8, 3].map((findingsMax): Layout => ({ ...tight, details: heads(1), rest: 'title', findingsMax })),
];

/** These come first, as long as each other finding keeps its line of code. */
const withFullFailure = layouts
  .filter(({ rest }) => rest !== 'title')
  .map((layout): Layout => ({ ...layout, hasFullFailure: true }));

export function explorationParagraphs(view: ExplorationView, style: TextStyle): readonly (readonly string[])[] {
  const endless = Number.POSITIVE_INFINITY;
  const whole: Layout = { ...roomy, rest: 'full', findingsMax: endless, noteLinesMax: endless };
  let paragraphs: readonly (readonly string[])[] = [];
  for (const layout of style.isWhole ? [whole] : [...withFullFailure, ...layouts]) {
    paragraphs = paragraphsOf(view, style, layout).filter((lines) => lines.length > 0);
    if (paragraphs.flat().length + paragraphs.length <= linesMax) break;
  }
  return paragraphs;
}

function paragraphsOf(view: ExplorationView, style: TextStyle, layout: Layout): readonly (readonly string[])[] {
  const { paint, isWhole } = style;
  const quiet = (line: string): string => paint('quiet', line);
  const note = (title: string, text: string): readonly string[] => {
    const lines = hanging(quiet(title), title.length, text, quiet);
    return lines.length <= layout.noteLinesMax
      ? lines
      : lines
          .slice(0, layout.noteLinesMax)
          .map((line, at, { length }) => (at === length - 1 ? `${line}${quiet(' …')}` : line));
  };
  const shown = view.findings.slice(0, layout.findingsMax);
  const failing = shown.findIndex(({ verdict, isSettled }) => verdict === 'invalid' && !isSettled);
  // It gets the most room, also behind a finding about money.
  const detailAt = (at: number): Detail => {
    if (at === failing) return layout.hasFullFailure ? 'full' : (layout.details[0] ?? layout.rest);
    return layout.details[at < failing ? at + 1 : at] ?? layout.rest;
  };
  const more = view.findings.length - shown.length;
  const isComplete = isWhole || view.worst === undefined || (view.endings.length === 1 && detailAt(0) === 'full');
  const leftOut = [
    ...(layout.hasGrid ? [] : ['the table of seams']),
    ...(isComplete ? [] : ['the story and the test of each ending']),
  ];
  const rest = `${more === 0 ? '' : `And ${plural(more, 'more finding')}. `}The HTML report and --verbose have ${leftOut.join(', and ')}.`;
  return [
    ...tableParagraphs(view, style, layout.hasGrid),
    ...shown.map((finding, at) => findingLines(finding, view.acceptFile, style, detailAt(at))),
    leftOut.length === 0 ? [] : hanging('', 0, rest, quiet),
    [
      ...questionLines(view, style),
      ...view.notices.flatMap((text) => note('Note: ', text)),
      ...(isWhole ? [] : view.learned.notCompared).flatMap((text) => note('Not compared: ', text)),
    ],
    isWhole ? learnedLines(view.learned, style) : [],
  ];
}

const questionLines = ({ doubts, answers }: ExplorationView, style: TextStyle): readonly string[] => [
  ...doubts.flatMap((text) => hanging(`${style.paint('doubt', verdictMark.unknown)} `, 2, text)),
  ...(answers === undefined ? [] : snippetLines(answers, style, '  ')),
];

/** The last screen has room for so many lines of findings. If they are longer, it repeats the titles of the worst. */
const lastScreen = { lines: 5, titles: 3 };

interface LoadParagraphs {
  readonly findings: readonly (readonly string[])[];
  readonly worstTitles: readonly string[];
  /** Doubts, questions, and what was not compared. */
  readonly notes: readonly string[];
}

/** Nothing here is cut to fit, since the findings of a load stand above its last screen. */
export function loadParagraphs(view: ExplorationView, style: TextStyle): LoadParagraphs {
  const { acceptFile, worst, notices, learned } = view;
  const quiet = (line: string): string => style.paint('quiet', line);
  const note = (title: string, text: string): readonly string[] => hanging(quiet(title), title.length, text, quiet);
  const isWorst = ({ endings }: ShownFinding): boolean => endings[0] === worst;
  const findings = view.findings.map((one) =>
    findingLines(one, acceptFile, style, style.isWhole || isWorst(one) ? 'full' : 'difference'),
  );
  const open = findings.flat().length <= lastScreen.lines ? [] : view.findings.filter(({ isSettled }) => !isSettled);
  const titled = open.filter((one, at) => at < lastScreen.titles || isWorst(one));
  const more = open.length - titled.length;
  return {
    findings,
    worstTitles: [
      // Two causes may do the same harm.
      ...titled.flatMap((one) => [
        ...findingLines(one, acceptFile, style, 'title'),
        ...quietLines(one.endings[0]?.when ?? '', style),
      ]),
      ...(more === 0 ? [] : [quiet(`And ${plural(more, 'more finding')} above.`)]),
    ],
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
    ...hanging('  ', 2, view.headline, (line) => paint('strong', line)),
  ];
}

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
  findingLines(finding, acceptFile, plainStyle, 'difference').join('\n');
