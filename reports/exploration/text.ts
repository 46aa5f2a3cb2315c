/** An exploration as text. The verdict and its reason come last, because a terminal shows the end. */
import type { Verdict } from '../../core/history/index.ts';
import { groupBy } from '../../core/util/group-by.ts';
import { featuredLines } from '../sequence/text.ts';
import { painter, verdictMark, verdictTone } from '../text/colour.ts';
import { escapeLine } from '../text/escape.ts';
import { plural } from '../text/format.ts';
import {
  differenceOf,
  differenceTitle,
  rulingsFor,
  type ShownEnding,
  type Snippet,
  sentenceOf,
  standingOutside,
  toldOf,
} from './endings.ts';
import { scheduleLines } from './schedule.ts';
import { hanging, type TextStyle, tableParagraphs } from './table-text.ts';
import type { ExplorationView } from './view.ts';

const shownEffects = 12;
/** With the verdict and the paths below it, that is 80 lines. */
const linesMax = 68;

/** `head`: three lines. `difference`: with its rows, and the command that repeats it. `full`: with its story. */
type Detail = 'head' | 'difference' | 'full';

interface Layout {
  readonly hasGrid: boolean;
  /** Of the first endings. */
  readonly details: readonly Detail[];
  readonly endingsMax: number;
  /** Of each note, and of each list of what was not compared. */
  readonly noteLinesMax: number;
}

/** The first that fits is taken. The table goes before the worst ending's rows do, since those tell what to mend. */
const layouts: readonly Layout[] = [
  { hasGrid: true, details: ['full', 'difference', 'difference', 'difference'], endingsMax: 26, noteLinesMax: 12 },
  { hasGrid: true, details: ['full'], endingsMax: 26, noteLinesMax: 2 },
  { hasGrid: true, details: ['difference', 'difference', 'difference'], endingsMax: 26, noteLinesMax: 2 },
  { hasGrid: true, details: ['difference'], endingsMax: 26, noteLinesMax: 2 },
  { hasGrid: false, details: ['full'], endingsMax: 26, noteLinesMax: 2 },
  ...[26, 8, 5, 3].map((endingsMax) => ({
    hasGrid: false,
    details: ['difference' as const],
    endingsMax,
    noteLinesMax: 1,
  })),
  { hasGrid: false, details: [], endingsMax: 3, noteLinesMax: 1 },
];

export function explorationParagraphs(view: ExplorationView, style: TextStyle): readonly (readonly string[])[] {
  const details = view.endings.map((): Detail => 'full');
  const whole: Layout = { hasGrid: true, details, endingsMax: details.length, noteLinesMax: Number.POSITIVE_INFINITY };
  let paragraphs: readonly (readonly string[])[] = [];
  for (const layout of style.isWhole ? [whole] : layouts) {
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
  // Endings that differ only in their rows would repeat a sentence.
  const groups = [
    ...groupBy(view.endings, (one) => (isWhole ? one.id : `${one.journey} ${one.label} ${one.summary}`)).values(),
  ];
  const shown = groups.slice(0, layout.endingsMax);
  const more = view.endings.length - shown.flat().length;
  const isComplete = isWhole || view.worst === undefined || (view.endings.length === 1 && layout.details[0] === 'full');
  const leftOut = [
    ...(layout.hasGrid ? [] : ['the table of seams']),
    ...(isComplete ? [] : ['the story and the test of each ending']),
  ];
  const rest = `${more === 0 ? '' : `And ${plural(more, 'more ending')}. `}The HTML report and --verbose have ${leftOut.join(', and ')}.`;
  return [
    ...tableParagraphs(view, style, layout.hasGrid),
    ...shown.map(([ending, ...alike], at) => {
      const isSettled = ending?.verdict === 'valid' || ending?.knownBecause !== undefined;
      const detail = isSettled && !isWhole ? 'head' : (layout.details[at] ?? 'head');
      return endingLines(ending as ShownEnding, view, style, detail, alike);
    }),
    leftOut.length === 0 ? [] : hanging('', 0, rest, quiet),
    crashLines(view, style),
    [
      ...view.doubts.flatMap((text) => hanging(`${paint('doubt', verdictMark.unknown)} `, 2, text)),
      ...(view.answers === undefined ? [] : snippetLines(view.answers, style, '  ')),
      ...view.notices.flatMap((text) => note('Note: ', text)),
      ...view.notCompared.flatMap((text) => note('Not compared: ', text)),
    ],
  ];
}

function crashLines({ crashes, acceptFile }: ExplorationView, { paint }: TextStyle): readonly string[] {
  const advice = `A crash drops the other customers too. To forbid it, add to ${acceptFile}: crashes: invalid`;
  return [
    ...crashes.flatMap(({ text, stack }) => [
      ...hanging(`${paint('doubt', '†')} `, 2, text),
      ...stack.map((line) => paint('quiet', `  │ ${escapeLine(line)}`)),
    ]),
    ...(crashes.length === 0 ? [] : hanging('  ', 2, advice, (line) => paint('quiet', line))),
  ];
}

export function conclusionLines(view: ExplorationView, verdict: Verdict, { paint }: TextStyle): readonly string[] {
  const word = `${verdictMark[verdict]} ${verdict.toUpperCase()}`;
  return [
    ...hanging(`${paint(verdictTone[verdict], paint('strong', word))}  `, word.length + 2, view.figures),
    ...hanging('  ', 2, view.headline, (line) => paint('strong', line)),
  ];
}

export const plainStyle: TextStyle = { paint: painter(false), isWhole: false };

/** For a CI system. */
export function endingText(ending: ShownEnding, view: ExplorationView, hasStory: boolean): string {
  return endingLines(ending, view, plainStyle, hasStory ? 'full' : 'difference', []).join('\n');
}

/** `alike`: further endings with the same words. */
function headLines(ending: ShownEnding, { paint }: TextStyle, alike: readonly ShownEnding[]): readonly string[] {
  const { verdict, label, journey, brief } = ending;
  const all = [ending, ...alike];
  const letters = all.map(({ letter }) => letter).join(',');
  const title = paint(verdictTone[verdict], `${verdictMark[verdict]}${letters} ${escapeLine(label.toUpperCase())}`);
  const stoppedAt = ending.kind === 'unfinished' ? [] : (brief?.stoppedAt ?? []);
  return [
    `${title}  ${plural(new Set(all.flatMap(({ trials }) => trials)).size, 'trial')} of ${escapeLine(journey)}`,
    ...hanging('   ', 3, `${sentenceOf(ending)}.`, (line) => paint('strong', line)),
    ...(stoppedAt.length === 0 ? [] : hanging(paint('quiet', '   Stopped at: '), 15, stoppedAt.slice(0, 2).join('; '))),
  ];
}

function endingLines(
  ending: ShownEnding,
  view: ExplorationView,
  style: TextStyle,
  detail: Detail,
  alike: readonly ShownEnding[],
): readonly string[] {
  const { paint, isWhole } = style;
  const { story, schedule, command, test, verdict, standing } = ending;
  const standingLines = hanging('   ', 3, standing, (line) => paint('quiet', line));
  const labelled = (label: string, text: string | undefined): readonly string[] =>
    text ? hanging(paint('quiet', `   ${label}: `), label.length + 5, text) : [];
  if (detail === 'head') {
    const rest =
      ending.ruling || ending.knownBecause || ending.newTrials
        ? standingLines
        : labelled('Took effect', standingOutside(ending).join(', '));
    return [...headLines(ending, style, alike), ...rest];
  }
  const isFull = detail === 'full';
  const told = schedule
    ? scheduleLines(schedule, paint, isWhole).map((line) => ` ${line}`)
    : story && featuredLines({ story }, paint, isWhole);
  const snippets: readonly Snippet[] = [
    { title: 'Repeat this trial', code: command },
    ...(isFull ? [{ title: 'The same as a test', code: test }] : []),
    ...(isFull || verdict === 'unknown' ? rulingsFor(ending, view.acceptFile) : []),
  ];
  return [
    ...headLines(ending, style, alike),
    ...standingLines,
    ...labelled('At', ending.place),
    // A story begins with this.
    ...labelled('How', isFull || schedule ? undefined : story?.gist),
    ...labelled('Told', toldOf(ending, isWhole)),
    ...differenceLines(ending, style),
    ...(isFull && told !== undefined ? ['', ...told.map((line) => `  ${line}`), ''] : []),
    ...snippets.flatMap((snippet) => snippetLines(snippet, style, '   ')),
  ];
}

/** Code is never wrapped, so that it can be pasted. */
function snippetLines({ title, code }: Snippet, { paint }: TextStyle, indent: string): readonly string[] {
  return [
    ...hanging(indent, indent.length, `${title}:`, (line) => paint('quiet', line)),
    ...code.split('\n').map((line) => `${indent}  ${escapeLine(line)}`),
  ];
}

function differenceLines(ending: ShownEnding, { paint, isWhole }: TextStyle): readonly string[] {
  const all = differenceOf(ending, isWhole);
  if (all.length === 0) return [];
  const shown =
    isWhole || all.length <= shownEffects
      ? all
      : all.filter(({ sign }) => sign !== ' ' || ending.brief).slice(0, shownEffects);
  const differing = (lines: typeof all): number => lines.filter(({ sign }) => sign !== ' ').length;
  const more = differing(all) - differing(shown);
  return [
    paint('quiet', `   ${differenceTitle(ending)}:`),
    ...shown.flatMap(({ sign, effect }) => {
      const tint = (line: string): string => (sign === ' ' ? line : paint(verdictTone[ending.verdict], line));
      return hanging(tint(`   ${sign} `), 5, effect, tint);
    }),
    ...(more === 0 ? [] : [paint('quiet', `     (${plural(more, 'more difference')})`)]),
  ];
}
