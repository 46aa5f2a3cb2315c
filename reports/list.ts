/**
 * `list`: the end of a run in the terminal, on one screen: the faults, what was violated, what held, the verdict, and
 * how to go on. The details are in the report, and printed before this with `--verbose`.
 */

import path from 'node:path';
import { faultsOfWhole } from '../core/evidence/coverage.ts';
import { takeoversInWords } from '../core/evidence/takeover.ts';
import { coverageIn, coverageLines, proofLines, proofsIn, scopeOf } from './coverage/index.ts';
import { detailedReport } from './details.ts';
import {
  besideFindings,
  conclusionLines,
  type ExplorationView,
  explorationIn,
  explorationParagraphs,
  findingsFile,
  headlineLines,
  loadParagraphs,
  loadViewIn,
  recheckLines,
  totalsOf,
} from './exploration/index.ts';
import { type Featured, featuredIn, featuredLines } from './sequence/index.ts';
import { withStopToldOnce } from './stopped.ts';
import {
  type Blame,
  blameFor,
  faultName,
  type Rules,
  type RunStory,
  tellRun,
  type ViolationGroup,
} from './story/index.ts';
import { type Paint, painter, verdictMark, verdictTone } from './text/colour.ts';
import { escapeLine } from './text/escape.ts';
import { formatCount, formatDuration, plural } from './text/format.ts';
import { shortPath } from './text/short-path.ts';
import { describeThreshold } from './text/threshold.ts';
import { wrapCommand, wrapText } from './text/wrap.ts';
import type { Reporter, ReportInput, ReportOutput } from './types.ts';

const width = 100;
const height = 30;
const shownPerRule = 5;

/** How much is shown. What is left out is counted. */
interface Limits {
  readonly faults: number;
  readonly checkers: number;
  readonly doubts: number;
  readonly linesEach: number;
}

/** The first that fits on one screen is used. */
const layouts: readonly [Limits, ...Limits[]] = [
  { faults: 6, checkers: 3, doubts: 4, linesEach: 3 },
  { faults: 6, checkers: 3, doubts: 2, linesEach: 2 },
  { faults: 2, checkers: 3, doubts: 1, linesEach: 2 },
  { faults: 1, checkers: 2, doubts: 1, linesEach: 1 },
];

/** Beside findings, a remark may be what the user must decide on. */
const uncut: Limits = { faults: 6, checkers: height, doubts: 6, linesEach: height };

export function createListReporter(rules: Rules): Reporter {
  return {
    name: 'list',
    async report(input, out) {
      if (out.verbose === true && input.evidence.exploration === undefined)
        out.stdout(detailedReport(input, out.colour));
      out.stdout(listReport(input, rules, out, await featuredIn(input, rules)));
    },
  };
}

export function listReport(
  input: ReportInput,
  rules: Rules,
  out: Pick<ReportOutput, 'colour' | 'reporters' | 'verbose'>,
  featured?: Featured,
): string {
  const paint = painter(out.colour);
  const style = { paint, isWhole: out.verbose === true };
  const view = explorationIn(input);
  if (view !== undefined) {
    return `${linesOf([
      ...explorationParagraphs(view, style),
      conclusionLines(view, input.verdict.verdict, style),
      wayForward(input, view, out.reporters ?? [], paint),
    ]).join('\n')}\n\n`;
  }
  const load = loadViewIn(input);
  const whole = tellRun(input, rules);
  const { story, table } = withStopToldOnce({ story: besideFindings(whole, load), table: coverageIn(input) });
  const { findings = [], notes = [] } = load ? loadParagraphs(load, style) : {};
  const told = featured === undefined ? [] : featuredLines(featured, paint, out.verbose).map((line) => `  ${line}`);
  const isOfWorst = featured?.evidence === story.groups[0]?.example;
  const above = linesOf([table ? coverageLines(table, paint, out.verbose) : [], load && out.verbose ? told : []]);
  const below = load ? [] : told;
  const further = table && furtherFindings(story, paint, out.verbose);
  const proofs = proofLines(proofsIn(input) ?? [], paint);
  const held = proofs.length > 0 ? proofs : [...heldLines(input, story, paint), ...takeoverLines(input)];
  let text = '';
  for (const limits of load ? [uncut] : layouts) {
    const parts: readonly (readonly string[])[] = [
      table ? [] : faultLines(input, whole.groups, limits).map((line) => paint('quiet', line)),
      worstViolation(story, limits, paint),
      isOfWorst ? below : [],
      further ?? otherViolations(story, limits, paint),
      notes,
      [...held, ...doubtLines(input, story, limits, paint)],
      isOfWorst ? [] : below,
      ...findings,
      // The verdict of a few faults would be taken for that of the system.
      load?.rechecked.length
        ? [...recheckLines(load, style), story.figures]
        : [
            ...verdictLines(input, totalsOf(story, load) + story.figures, paint),
            ...(load?.explainsVerdict ? headlineLines(load, style) : []),
          ],
      [...testedLines(input, paint), ...wayForward(input, load, out.reporters ?? [], paint)],
    ];
    const lines = linesOf(parts);
    text = `${[...above, ...lines].join('\n')}\n\n`;
    // The shell prints its prompt below. A story needs a screen of its own, and no finding is cut for another.
    if (lines.length - below.length - (further?.length ?? 0) + 2 <= height) break;
  }
  return text;
}

function linesOf(paragraphs: readonly (readonly string[])[]): readonly string[] {
  return paragraphs
    .filter((part) => part.length > 0)
    .flatMap((part) => ['', ...part.map((line) => `  ${line}`.trimEnd())]);
}

function faultLines({ evidence }: ReportInput, groups: readonly ViolationGroup[], limits: Limits): readonly string[] {
  const faults = [...evidence.faults].sort((a, b) => a.startedAt - b.startedAt);
  // Violations without a known time may belong to any fault.
  const atLeast = groups.every(({ count, times }) => times.length === count) ? '' : 'at least ';
  const blames = groups.flatMap(({ times, isDatedByOrigin = false }) =>
    times.flatMap((at) => blameFor(at, isDatedByOrigin, faults)),
  );
  const byFault = Map.groupBy(blames, ({ fault }) => fault);
  if (faults.length > limits.faults) {
    const kinds = Map.groupBy(faults, ({ nemesis }) => nemesis);
    return [...kinds].map(([nemesis, ofKind]) => {
      const bad = ofKind.filter((fault) => byFault.has(fault)).length;
      return `${formatCount(ofKind.length)} × ${escapeLine(nemesis)}${bad === 0 ? '' : `, ${bad < ofKind.length ? atLeast : ''}${formatCount(bad)} with violations`}`;
    });
  }
  const names = faults.map((fault) => escapeLine(faultName(fault)));
  const nameWidth = Math.min(width - 40, Math.max(0, ...names.map((name) => name.length)));
  return faults.map((fault, position) => {
    const own = byFault.get(fault) ?? [];
    const from = formatDuration(fault.startedAt / 1e6).padStart(7);
    const to = fault.healedAt === undefined ? 'the end' : formatDuration(fault.healedAt / 1e6).padStart(7);
    const span = `${(names[position] ?? '').padEnd(nameWidth)}  ${from} to ${to}`;
    if (own.length === 0) return span;
    const line = `${span}  ${`${atLeast}${plural(own.length, 'violation')}`.padStart(14)}`;
    const whole = `${line}${outsideOfFault(own)}`;
    return whole.length <= width - 2 ? whole : line;
  });
}

/** ` (1 begun before it, 2 after it)`, for the violations that did not happen while their fault was active. */
function outsideOfFault(blames: readonly Blame[]): string {
  const parts = Object.entries({ before: 'begun before it', after: 'after it' }).flatMap(([which, words]) => {
    const count = blames.filter(({ relation }) => relation === which).length;
    return count === 0 ? [] : [count === blames.length ? words : `${formatCount(count)} ${words}`];
  });
  return parts.length === 0 ? '' : ` (${parts.join(', ')})`;
}

/** The worst violation in sentences, and how often the rules of its checker were broken. */
function worstViolation({ groups }: RunStory, { linesEach }: Limits, paint: Paint): readonly string[] {
  const [worst] = groups;
  if (worst === undefined) return [];
  const [first = '', ...rest] = wrapText(escapeLine(worst.headline), width - 4, linesEach);
  const explanation =
    worst.explanation === undefined ? [] : wrapText(escapeLine(worst.explanation), width - 4, linesEach);
  return [
    `${paint('bad', verdictMark.invalid)} ${paint('strong', first)}`,
    ...rest.map((line) => `  ${paint('strong', line)}`),
    ...wrapText(escapeLine(worst.when), width - 4, linesEach).map((line) => `  ${line}`),
    ...explanation.map((line) => `  ${line}`),
    ...wrapText(countsOf(worst.checker, groups), width - 4, linesEach).map((line) => `  ${paint('quiet', line)}`),
  ];
}

function countsOf(checker: string, groups: readonly ViolationGroup[]): string {
  const own = groups.filter((group) => group.checker === checker);
  return own.map(({ count, rule }) => `${formatCount(count)} × ${escapeLine(rule)}`).join(', ');
}

/** A headline and its moment for each other checker that found violations. */
function otherViolations({ groups }: RunStory, { checkers, linesEach }: Limits, paint: Paint): readonly string[] {
  const mark = paint('bad', verdictMark.invalid);
  const [, ...others] = [...new Set(groups.map(({ checker }) => checker))];
  const more = others.slice(checkers - 1);
  return [
    ...others.slice(0, checkers - 1).flatMap((checker) => {
      const [worst] = groups.filter((group) => group.checker === checker);
      if (worst === undefined) return [];
      const when = escapeLine(worst.when);
      return [
        ...wrapText(escapeLine(worst.headline), width - 4, 1).map((line) => `${mark} ${line}`),
        ...wrapText(`${when}. ${countsOf(checker, groups)}`, width - 4, linesEach).map((line) =>
          paint('quiet', `  ${line}`),
        ),
      ];
    }),
    ...(more.length === 0
      ? []
      : [`${mark} and ${plural(more.length, 'more property', 'more properties')} in the report`]),
  ];
}

/** A plan of faults can find several bugs at once, so each broken rule is told, with each fault that broke it. */
function furtherFindings({ groups }: RunStory, paint: Paint, isWhole = false): readonly string[] {
  const wrapped = (text: string): readonly string[] => wrapText(escapeLine(text), width - 4, isWhole ? height : 3);
  return groups.flatMap((group, position) => {
    const all = [...(position === 0 ? [] : [group]), ...(group.others ?? [])];
    const shown = isWhole ? all : all.slice(0, shownPerRule);
    return [
      ...shown.flatMap(({ headline, when }) => [
        ...wrapped(headline).map((line, at) => `${at === 0 ? paint('bad', verdictMark.invalid) : ' '} ${line}`),
        ...wrapped(when).map((line) => paint('quiet', `  ${line}`)),
      ]),
      ...(shown.length < all.length ? [paint('quiet', `  and ${all.length - shown.length} more in the report`)] : []),
    ];
  });
}

/** What became of the stale write of each paused leader. */
function takeoverLines({ evidence }: ReportInput): readonly string[] {
  return takeoversInWords(faultsOfWhole(evidence)).flatMap((text) =>
    wrapText(escapeLine(text), width - 4, 4).map((line, position) => `${position === 0 ? '•' : ' '} ${line}`),
  );
}

function heldLines({ verdict }: ReportInput, { held, explanation }: RunStory, paint: Paint): readonly string[] {
  const mark = paint('good', verdictMark.valid);
  const others = (count: number): readonly string[] =>
    count <= 0 ? [] : [`${mark} ${plural(count, 'other property', 'other properties')} held (see --verbose)`];
  if (verdict.verdict !== 'valid' || explanation === undefined) return others(held.length);
  const [first = '', ...rest] = wrapText(escapeLine(explanation), width - 4, 2);
  return [
    `${mark} ${paint('strong', first)}`,
    ...rest.map((line) => `  ${paint('strong', line)}`),
    ...others(held.length - 1),
  ];
}

function doubtLines(
  { run, verdict }: ReportInput,
  { doubts, asides, reasons }: RunStory,
  limits: Limits,
  paint: Paint,
): readonly string[] {
  const shown = doubts.filter((text) => !asides.includes(text)).slice(0, limits.doubts);
  const crossed = run.thresholds
    .filter((threshold) => threshold.crossed)
    .map((threshold) => `threshold ${describeThreshold(threshold)}`);
  const marked = (mark: string, text: string, lines: number): readonly string[] =>
    wrapText(escapeLine(text), width - 4, lines).map((line, position) =>
      position === 0 ? `${mark} ${line}` : `  ${line}`,
    );
  // The reason for an unknown verdict ends with what to do.
  const linesAt = (at: number): number => (at === 0 && verdict.verdict === 'unknown' ? 2 : 1) * limits.linesEach;
  const withoutChecker = (text: string): string => {
    const name = Object.keys(verdict.checkers).find((one) => text.startsWith(`${one}: `));
    return name === undefined ? text : text.slice(`${name}: `.length);
  };
  const more = doubts.length - shown.length;
  return [
    ...crossed.flatMap((text) => marked(paint('bad', verdictMark.invalid), text, limits.linesEach)),
    ...shown.flatMap((text, at) =>
      reasons.includes(text)
        ? marked(paint('doubt', verdictMark.unknown), withoutChecker(text), linesAt(at))
        : wrapText(escapeLine(withoutChecker(text)), width - 8, linesAt(at)).map(
            (line, row) => (row > 0 ? '      ' : 'Note: ') + line,
          ),
    ),
    ...(more > 0
      ? [
          paint(
            'quiet',
            `  ${shown.length > 0 ? `and ${plural(more, 'more remark')}` : plural(more, 'remark')} in the report`,
          ),
        ]
      : []),
  ];
}

function verdictLines(input: ReportInput, figures: string, paint: Paint): readonly string[] {
  const { verdict } = input;
  const word = `${verdictMark[verdict.verdict]} ${verdict.verdict.toUpperCase()}${escapeLine(scopeOf(input))}`;
  return [`${paint(verdictTone[verdict.verdict], paint('strong', word))}  ${figures}`];
}

function testedLines({ run: { tested } }: ReportInput, paint: Paint): readonly string[] {
  if (tested === undefined) return [];
  return wrapText(escapeLine(tested), width - 13, 1).map((line) => `${paint('quiet', 'Tested   ')}  ${line}`);
}

function wayForward(
  { run }: ReportInput,
  view: ExplorationView | undefined,
  reporters: readonly string[],
  paint: Paint,
): readonly string[] {
  const indent = ' '.repeat(11);
  const directory = shortPath(run.runDirectory);
  const place = reporters.includes('html') ? path.join(directory, 'report.html') : directory;
  return [
    ...(view?.worst ? [`${paint('quiet', 'Findings ')}  ${escapeLine(path.join(directory, findingsFile))}`] : []),
    `${paint('quiet', reporters.includes('html') ? 'Report   ' : 'Files    ')}  ${escapeLine(place)}`,
    ...wrapCommand(escapeLine(run.replayCommand), width - 2 - indent.length).map(
      (line, position) => `${position === 0 ? `${paint('quiet', 'Run again')}  ` : indent}${line}`,
    ),
    ...(view?.reviewCommand ? [`${paint('quiet', 'Review   ')}  ${escapeLine(view.reviewCommand)}`] : []),
  ];
}
