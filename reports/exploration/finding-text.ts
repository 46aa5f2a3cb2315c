/** One finding as text, in more or less detail. */
import { verdictMark, verdictTone } from '../text/colour.ts';
import { escapeLine } from '../text/escape.ts';
import { clip, plural } from '../text/format.ts';
import { endingBodyLines, endingHeadLines, labelled, margin, quietLines, snippetLines } from './ending-text.ts';
import { rulingsFor, type ShownEnding, type Snippet, standingOutside, whenOf } from './endings.ts';
import { excerptOf, headlineWithStatus, placeOfSite, type ShownFinding } from './findings.ts';
import { hanging, type TextStyle, width } from './table-text.ts';

/**
 * Each has all of the one before it. `title`: with its id. `headline`: with its line of code. `head`: with its failure
 * and its fix. `difference`: with its rows. `full`: with its story, and the code around its line.
 */
export type Detail = 'title' | 'headline' | 'head' | 'difference' | 'full';

const requestLengthMax = 50;
const otherFaultsMax = 3;

/** A crash that the accept file doesn't forbid is neither broken nor accepted. */
export const markOf = ({ verdict, endings }: ShownFinding): string =>
  endings.length === 0 ? '†' : verdictMark[verdict];

export function findingLines(
  finding: ShownFinding,
  acceptFile: string,
  style: TextStyle,
  detail: Detail,
): readonly string[] {
  const { paint, isWhole } = style;
  const { endings, sentence, advice, settlement, crash, isSettled } = finding;
  const [lead, ...others] = endings;
  const plain = (text: string | undefined): readonly string[] => (text ? hanging(margin, margin.length, text) : []);
  if (detail === 'title') return titleLines({ ...finding, headline: `${finding.headline} (${finding.id})` }, style);
  if (detail === 'headline') {
    const policy = lead && settlement ? snippetLines(settlement, style) : [];
    return [...titleLines(finding, style), ...siteLines(finding, style, 1), ...recheckLines(finding, style), ...policy];
  }
  if (isSettled && !isWhole) return [...titleLines(finding, style), ...quietLines(lead?.standing ?? '', style)];
  const isFull = detail === 'full';
  const hasBody = detail !== 'head' && lead !== undefined;
  const snippets = hasBody ? snippetsOf(lead, acceptFile, isFull, settlement !== undefined && !isWhole) : [];
  return [
    ...titleLines(finding, style),
    ...plain(`${sentence}.`),
    ...(finding.quotes ?? []).flatMap(plain),
    ...siteLines(finding, style, isFull ? 'with code' : 2),
    ...(crash?.stack ?? []).map((line) => paint('quiet', `${margin}│ ${escapeLine(line)}`)),
    ...plain(advice),
    ...otherFaultLines(finding, style),
    ...recheckLines(finding, style),
    ...(hasBody ? endingBodyLines(lead, style, isFull) : briefLines(lead, style)),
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
        .slice(0, at === 0 && shown !== 1 && !site.isLibrary ? 1 : 0)
        .map((one) => `${margin}${escapeLine(placeOfSite(one))}  ${paint('quiet', 'calls that')}`),
      ...(shown === 'with code' && (at === 0 || isWhole) ? excerptOf(site) : [])
        .filter(({ isOwn }) => isOwn || isWhole)
        .map(({ text }) => paint('quiet', `${margin}${escapeLine(text)}`)),
    ]);
}

function briefLines(lead: ShownEnding | undefined, style: TextStyle): readonly string[] {
  if (lead === undefined) return [];
  if (lead.ruling !== undefined || lead.newTrials !== undefined) return quietLines(lead.standing, style);
  // A mail that is lost says nothing of the mails that were sent.
  const outside = lead.harm === 'money' || lead.harm === undefined ? standingOutside(lead).join(', ') : undefined;
  return labelled('Took effect', outside, style);
}

function snippetsOf(ending: ShownEnding, acceptFile: string, isFull: boolean, hasPolicy: boolean): readonly Snippet[] {
  const repeats = [
    { title: `Repeat this ${ending.unit}`, code: ending.command },
    { title: 'The same as a test', code: ending.test },
  ];
  const mayRule = !hasPolicy && (isFull || ending.verdict === 'unknown');
  return [...(isFull ? repeats : []), ...(mayRule ? rulingsFor(ending, acceptFile) : [])];
}
