/** An exploration as text. The verdict and its reason come last, because a terminal shows the end. */
import type { Verdict } from '../../core/history/index.ts';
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
  toldOf,
} from './endings.ts';
import { hanging, type TextStyle, tableParagraphs } from './table-text.ts';
import type { ExplorationView } from './view.ts';

const detailedEndings = 5;
const shownEndings = 26;
const shownEffects = 12;

export function explorationParagraphs(view: ExplorationView, style: TextStyle): readonly (readonly string[])[] {
  const { paint, isWhole } = style;
  const quiet = (line: string): string => paint('quiet', line);
  const endings = view.endings.slice(0, isWhole ? undefined : shownEndings);
  const more = view.endings.length - endings.length;
  const rest = `${more === 0 ? '' : `And ${plural(more, 'more ending')}. `}The HTML report and --verbose have the story and the test of each ending.`;
  return [
    ...tableParagraphs(view, style),
    ...endings.map((ending, position) =>
      isWhole || (position < detailedEndings && ending.verdict !== 'valid')
        ? endingLines(ending, view, style, isWhole || position === 0)
        : headLines(ending, style),
    ),
    isWhole || view.worst === undefined || endings.length < 2 ? [] : hanging('', 0, rest, quiet),
    [
      ...view.doubts.flatMap((text) => hanging(`${paint('doubt', verdictMark.unknown)} `, 2, text)),
      ...view.notices.flatMap((text) => hanging(quiet('Note: '), 6, text, quiet)),
      ...view.notCompared.flatMap((text) => hanging(quiet('Not compared: '), 14, text, quiet)),
    ],
  ].filter((lines) => lines.length > 0);
}

export function conclusionLines(view: ExplorationView, verdict: Verdict, { paint }: TextStyle): readonly string[] {
  const word = `${verdictMark[verdict]} ${verdict.toUpperCase()}`;
  return [
    `${paint(verdictTone[verdict], paint('strong', word))}  ${view.figures}`,
    ...hanging('  ', 2, view.headline, (line) => paint('strong', line)),
  ];
}

export const plainStyle: TextStyle = { paint: painter(false), isWhole: false };

/** For a CI system. */
export function endingText(ending: ShownEnding, view: ExplorationView, hasStory: boolean): string {
  return endingLines(ending, view, plainStyle, hasStory).join('\n');
}

function headLines(ending: ShownEnding, { paint }: TextStyle): readonly string[] {
  const { letter, verdict, label, journey, trials, standing } = ending;
  const title = paint(verdictTone[verdict], `${verdictMark[verdict]}${letter} ${escapeLine(label.toUpperCase())}`);
  return [
    `${title}  ${plural(trials.length, 'trial')} of ${escapeLine(journey)}`,
    ...hanging('   ', 3, `${sentenceOf(ending)}.`, (line) => paint('strong', line)),
    ...hanging('   ', 3, standing, (line) => paint('quiet', line)),
  ];
}

function endingLines(ending: ShownEnding, view: ExplorationView, style: TextStyle, isFull: boolean): readonly string[] {
  const { paint, isWhole } = style;
  const { story, command, test, verdict } = ending;
  const snippets: readonly Snippet[] = [
    { title: 'Repeat this trial', code: command },
    ...(isFull ? [{ title: 'The same as a test', code: test }] : []),
    ...(isFull || verdict === 'unknown' ? rulingsFor(ending, view.acceptFile) : []),
  ];
  return [
    ...headLines(ending, style),
    ...hanging(paint('quiet', '   Told: '), 9, toldOf(ending)),
    ...differenceLines(ending, style, isFull),
    ...(isFull && story !== undefined
      ? ['', ...featuredLines({ story }, paint, isWhole).map((line) => `  ${line}`), '']
      : []),
    // Code is never wrapped, so that it can be pasted.
    ...snippets.flatMap(({ title, code }) => [
      paint('quiet', `   ${escapeLine(title)}:`),
      ...code.split('\n').map((line) => `     ${escapeLine(line)}`),
    ]),
  ];
}

function differenceLines(ending: ShownEnding, { paint, isWhole }: TextStyle, isFull: boolean): readonly string[] {
  const all = differenceOf(ending);
  if (all.length === 0) return [];
  const differing = all.filter(({ sign }) => sign !== ' ');
  const shown = isWhole || (isFull && all.length <= shownEffects) ? all : differing.slice(0, shownEffects);
  const omitted =
    shown === all
      ? []
      : [
          ...(differing.length > shown.length ? [plural(differing.length - shown.length, 'more difference')] : []),
          ...(ending.same.length > 0 ? [`${plural(ending.same.length, 'effect')} as without faults`] : []),
        ];
  return [
    paint('quiet', `   ${differenceTitle}:`),
    ...shown.flatMap(({ sign, effect }) => {
      const tint = (line: string): string => (sign === ' ' ? line : paint(verdictTone[ending.verdict], line));
      return hanging(tint(`   ${sign} `), 5, effect, tint);
    }),
    ...omitted.map((words) => paint('quiet', `     (${words})`)),
  ];
}
