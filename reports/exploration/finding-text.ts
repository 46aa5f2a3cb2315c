/** One finding as text: short for the terminal, and long for `--verbose` and CI systems. */
import { verdictMark, verdictTone } from '../text/colour.ts';
import { escapeLine } from '../text/escape.ts';
import { clip, plural } from '../text/format.ts';
import { endingBodyLines, endingHeadLines, margin, quietLines, snippetLines, wrongRowLines } from './ending-text.ts';
import { rulingsFor, type ShownEnding, type Snippet, whenOf } from './endings.ts';
import { excerptOf, headlineWithStatus, placeOfSite, type ShownFinding } from './findings.ts';
import { hanging, type TextStyle, width } from './table-text.ts';

const requestLengthMax = 50;
const otherFaultsMax = 3;

/** The most lines of a short finding, and of its parts. */
const short = { all: 15, title: 3, sentence: 4, quotes: 4, advice: 3, rows: 3, other: 2 };

/** A crash that the accept file doesn't forbid is neither broken nor accepted. */
export const markOf = ({ verdict, endings }: ShownFinding): string =>
  endings.length === 0 ? '†' : verdictMark[verdict];

/** Where the terminal has no room for more. */
export const findingTitleLines = (finding: ShownFinding, style: TextStyle): readonly string[] =>
  titleLines({ ...finding, headline: `${finding.headline} (${finding.id})` }, style);

const plain = (text: string | undefined): readonly string[] => (text ? hanging(margin, margin.length, text) : []);

export const clipped = (lines: readonly string[], most: number): readonly string[] =>
  lines.length <= most ? lines : [...lines.slice(0, most - 1), `${lines[most - 1]} …`];

const stackLines = ({ crash }: ShownFinding, { paint }: TextStyle): readonly string[] =>
  (crash?.stack ?? []).map((line) => paint('quiet', `${margin}│ ${escapeLine(line)}`));

const settledLines = (finding: ShownFinding, style: TextStyle): readonly string[] => [
  ...titleLines(finding, style),
  ...quietLines(finding.endings[0]?.standing ?? '', style),
];

/** What is wrong, after which fault, the line of code, the usual fix, and the command that checks the fix. */
export function shortFindingLines(finding: ShownFinding, style: TextStyle): readonly string[] {
  if (finding.isSettled) return clipped(settledLines(finding, style), short.all);
  const [lead] = finding.endings;
  const title = clipped(titleLines(finding, style), short.title);
  const sentence = clipped(plain(`${finding.sentence}.`), short.sentence);
  const [site, ...furtherSites] = siteLines(finding, style, 2);
  const fix = [...clipped(plain(finding.advice), short.advice), ...recheckLines(finding, style)];

  // Those are always there. The others get the room that is left, the most telling first.
  let room = short.all - title.length - sentence.length - Number(site !== undefined) - fix.length;
  const ifRoom = (lines: readonly string[], most: number): readonly string[] => {
    const kept = room > 0 ? clipped(lines, Math.min(room, most)) : [];
    room -= kept.length;
    return kept;
  };
  const quotes = ifRoom((finding.quotes ?? []).flatMap(plain), short.quotes);
  const stack = ifRoom(stackLines(finding, style), short.rows);
  const standing = ifRoom(quietLines(lead?.standing ?? '', style), short.quotes);
  const rows = ifRoom(lead ? wrongRowLines(lead, style) : [], short.rows);
  const how = ifRoom(quietLines(lead?.story?.gist ?? '', style), short.other);
  const sites = [site ?? [], ifRoom(furtherSites, furtherSites.length)].flat();
  const others = ifRoom(otherFaultLines(finding, style), short.other);
  return [...title, ...sentence, ...quotes, ...how, ...rows, ...sites, ...stack, ...standing, ...others, ...fix];
}

/** With its rows. `isFull`: also with its story, its test, and the code around its line. */
export function findingLines(
  finding: ShownFinding,
  acceptFile: string,
  style: TextStyle,
  isFull: boolean,
): readonly string[] {
  const { isWhole } = style;
  const { endings, sentence, advice, settlement, isSettled } = finding;
  const [lead, ...others] = endings;
  if (isSettled && !isWhole) return settledLines(finding, style);
  const snippets = lead ? snippetsOf(lead, acceptFile, isFull, settlement !== undefined && !isWhole) : [];
  return [
    ...titleLines(finding, style),
    ...plain(`${sentence}.`),
    ...(finding.quotes ?? []).flatMap(plain),
    ...siteLines(finding, style, isFull ? 'with code' : 2),
    ...stackLines(finding, style),
    ...plain(advice),
    ...otherFaultLines(finding, style),
    ...recheckLines(finding, style),
    ...(lead ? endingBodyLines(lead, style, isFull) : []),
    ...[settlement ?? [], ...snippets].flat().flatMap((snippet) => snippetLines(snippet, style)),
    ...(isWhole ? others : []).flatMap((ending) => ['', ...endingLines(ending, acceptFile, style, true)]),
  ];
}

/** An ending by itself, as for one trial. */
export function endingLines(
  ending: ShownEnding,
  acceptFile: string,
  style: TextStyle,
  isFull: boolean,
): readonly string[] {
  const repeat = isFull ? [] : [{ title: `Repeat this ${ending.unit}`, code: ending.command }];
  return [
    ...endingHeadLines(ending, style),
    ...endingBodyLines(ending, style, isFull),
    ...[...repeat, ...snippetsOf(ending, acceptFile, isFull, false)].flatMap((snippet) => snippetLines(snippet, style)),
  ];
}

function titleLines(finding: ShownFinding, { paint }: TextStyle): readonly string[] {
  const { verdict, number, endings } = finding;
  const tone = endings.length === 0 ? 'doubt' : verdictTone[verdict];
  const mark = paint(tone, `${markOf(finding)} ${number}`.padEnd(margin.length));
  const text = headlineWithStatus(finding).replace(/^[^:]+/, (label) => label.toUpperCase());
  return hanging(mark, margin.length, text, (line) => paint('strong', line));
}

/** A load has no table that shows them, and each may need a fix of its own. */
function otherFaultLines({ endings, trials }: ShownFinding, style: TextStyle): readonly string[] {
  if (endings[0]?.unit !== 'fault') return [];
  const others = trials.slice(1);
  const callers = trials.map(({ failures: [first] }) => first?.seam.from);
  // A fault at another service is the likeliest to be another bug.
  const ofNewCallers = others.filter((_, at) => callers.indexOf(callers[at + 1]) > at);
  const shown = style.isWhole ? others : [...new Set([...ofNewCallers, ...others])].slice(0, otherFaultsMax);
  const more = others.length - shown.length;
  return [
    ...shown.map((trial) => `${whenOf(trial).replace('When', 'Also when')}.`),
    ...(more === 0 ? [] : [`The report has ${plural(more, 'more fault')}.`]),
  ].flatMap((text) => quietLines(text, style));
}

function recheckLines({ extent, recheckCommand }: ShownFinding, style: TextStyle): readonly string[] {
  if (recheckCommand === undefined) return quietLines(`${extent}.`, style);
  const lines = quietLines(`${extent}. After a fix:`, style);
  const fits = margin.length + extent.length + recheckCommand.length + '. After a fix: '.length <= width;
  const code = escapeLine(recheckCommand);
  return fits ? [`${lines[0]} ${code}`] : [...lines, `${margin}  ${code}`];
}

/** A path is never wrapped, so that a terminal can open it. */
function siteLines(
  { sites }: ShownFinding,
  { paint, isWhole }: TextStyle,
  shown: number | 'with code',
): readonly string[] {
  return sites
    .slice(0, shown === 'with code' ? undefined : shown)
    .flatMap((site, at) => [
      `${margin}${escapeLine(placeOfSite(site))}  ${paint('quiet', escapeLine(clip(site.request, requestLengthMax)))}`,
      ...site.callers
        .slice(0, at === 0 && !site.isLibrary ? 1 : 0)
        .map((one) => `${margin}${escapeLine(placeOfSite(one))}  ${paint('quiet', 'calls that')}`),
      ...(shown === 'with code' && (at === 0 || isWhole) ? excerptOf(site) : [])
        .filter(({ isOwn }) => isOwn || isWhole)
        .map(({ text }) => paint('quiet', `${margin}${escapeLine(text)}`)),
    ]);
}

function snippetsOf(ending: ShownEnding, acceptFile: string, isFull: boolean, hasPolicy: boolean): readonly Snippet[] {
  const repeats = [
    { title: `Repeat this ${ending.unit}`, code: ending.command },
    { title: 'The same as a test', code: ending.test },
  ];
  const mayRule = !hasPolicy && (isFull || ending.verdict === 'unknown');
  return [...(isFull ? repeats : []), ...(mayRule ? rulingsFor(ending, acceptFile) : [])];
}
