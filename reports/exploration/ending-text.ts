/** One ending as text: what the customer was told, what differs, and how that came about. */
import { featuredLines } from '../sequence/text.ts';
import { verdictMark, verdictTone } from '../text/colour.ts';
import { escapeLine } from '../text/escape.ts';
import { clip, plural } from '../text/format.ts';
import {
  differenceOf,
  differenceTitle,
  reachOf,
  type ShownEnding,
  type Snippet,
  sentenceOf,
  toldOf,
} from './endings.ts';
import { scheduleLines } from './schedule.ts';
import { hanging, type TextStyle, width } from './table-text.ts';

const shownEffects = 12;
export const margin = '     ';

export function endingHeadLines(ending: ShownEnding, { paint }: TextStyle): readonly string[] {
  const { verdict, label, journey, letter, trials, unit } = ending;
  const extent = unit === 'fault' ? reachOf([ending], trials) : `${plural(trials.length, unit)} of ${journey}`;
  const title = `${`${verdictMark[verdict]}${letter}`.padEnd(margin.length)}${escapeLine(label.toUpperCase())}`;
  return [
    `${paint(verdictTone[verdict], title)}  ${escapeLine(extent)}`,
    ...hanging(margin, margin.length, `${sentenceOf(ending)}.`),
  ];
}

export const quietLines = (text: string, { paint }: TextStyle, indent = margin): readonly string[] =>
  text === '' ? [] : hanging(indent, indent.length, text, (line) => paint('quiet', line));

const labelled = (label: string, text: string | undefined, { paint }: TextStyle): readonly string[] =>
  text ? hanging(paint('quiet', `${margin}${label}: `), margin.length + label.length + 2, text) : [];

export function endingBodyLines(ending: ShownEnding, style: TextStyle, hasStory: boolean): readonly string[] {
  const { paint, isWhole } = style;
  const { story, schedule, standing } = ending;
  const told = schedule
    ? scheduleLines(schedule, paint, isWhole).map((line) => ` ${line}`)
    : story && featuredLines({ story }, paint, isWhole);
  return [
    ...quietLines(standing, style),
    ...labelled('At', ending.place, style),
    // A story begins with this.
    ...labelled('How', hasStory || schedule ? undefined : story?.gist, style),
    ...labelled('Told', toldOf(ending, isWhole), style),
    ...snippetLines({ title: 'Its query returns', code: ending.brokenRows?.join('\n') ?? '' }, style),
    ...differenceLines(ending, style),
    ...(hasStory && told !== undefined ? ['', ...told.map((line) => `  ${line}`), ''] : []),
  ];
}

/** Code is never wrapped, so that it can be pasted. */
export function snippetLines({ title, code }: Snippet, style: TextStyle, indent = margin): readonly string[] {
  if (code === '') return [];
  return [
    ...quietLines(`${title}:`, style, indent),
    ...code.split('\n').map((line) => `${indent}  ${escapeLine(line)}`),
  ];
}

/** Only the rows that break an invariant, or else those that are too many or are missing. */
export function wrongRowLines(ending: ShownEnding, { paint }: TextStyle): readonly string[] {
  const rows =
    ending.brokenRows ??
    differenceOf(ending, false).flatMap(({ sign, effect }) => (sign === ' ' ? [] : `${sign} ${effect}`));
  const lineOf = (row: string): string => clip(escapeLine(row), width - margin.length - 2);
  return rows.map((row) => `${margin}${paint(verdictTone[ending.verdict], lineOf(row))}`);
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
    paint('quiet', `${margin}${differenceTitle(ending)}:`),
    ...shown.flatMap(({ sign, effect }) => {
      const tint = (line: string): string => (sign === ' ' ? line : paint(verdictTone[ending.verdict], line));
      return hanging(tint(`${margin}${sign} `), margin.length + 2, effect, tint);
    }),
    ...(more === 0 ? [] : [paint('quiet', `${margin}  (${plural(more, 'more difference')})`)]),
  ];
}
