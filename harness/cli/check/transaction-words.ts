/** Describes which isolation levels hold, and why the others don't. */
import {
  type Anomaly,
  type IsolationLevel,
  type IsolationResult,
  isolationLevels,
  levelImplies,
  levelPromises,
  type NamedTransaction,
} from '../../../checkers/isolation/index.ts';
import {
  escapeLine,
  formatCount,
  formatDuration,
  type IsolationStory,
  painter,
  plural,
  verdictMark,
  verdictTone,
} from '../../../reports/index.ts';
import type { TransactionCheck } from '../../commands/check/index.ts';
import { exitCodeForVerdict } from '../../config/index.ts';

type Paint = ReturnType<typeof painter>;

const phantoms = 'Not tested: queries by a condition, which can miss rows that another transaction adds (phantoms).';

export function describeIsolation(file: string, done: TransactionCheck, colour: boolean, quiet: boolean): string {
  const { result } = done;
  const paint = painter(colour);
  const verdict = `${paint(verdictTone[result.verdict], `${verdictMark[result.verdict]} ${result.verdict.toUpperCase()}`)}  ${escapeLine(result.summary)}`;
  if (quiet) return `${verdict}\n`;
  const shown = shownAnomaly(result);
  const blocks = [
    [verdict],
    [paint('quiet', `  ${escapeLine(file)}: ${Object.values(factsOf(done)).join(' · ')}`)],
    levelLines(result, paint),
    ...(result.notes.length === 0
      ? []
      : [
          [
            paint('strong', '  Problems in the file'),
            ...result.notes.slice(0, 10).map((note) => `    ${escapeLine(note)}`),
          ],
        ]),
    ...(result.anomalies.length === 0 ? [] : [anomalyLines(result.anomalies, paint)]),
    ...(shown === undefined ? [] : [explanationLines(shown, paint)]),
    [paint('quiet', `  ${phantoms}`)],
  ];
  return `${blocks.map((lines) => lines.join('\n')).join('\n\n')}\n`;
}

/** The answer if the check was stopped at a limit. */
export function describeUnread(
  file: string,
  summary: string,
  { colour, json }: { readonly colour: boolean; readonly json: boolean },
): string {
  if (!json) return `${painter(colour)(verdictTone.unknown, `${verdictMark.unknown} UNKNOWN`)}  ${summary}\n`;
  const exitCode = exitCodeForVerdict('unknown', { allowUnknown: false });
  return `${JSON.stringify({ schemaVersion: 1, verdict: 'unknown', summary, exitCode, file })}\n`;
}

export function factsOf({ format, result, readMs, checkMs }: TransactionCheck): Readonly<Record<string, string>> {
  const { transactions, committed, failed, unknown, keys } = result.examined;
  return {
    Format: format,
    Model: result.model,
    Transactions: `${plural(transactions, 'transaction')} on ${plural(keys, 'key')} (${formatCount(committed)} committed, ${formatCount(failed)} rolled back, ${formatCount(unknown)} unknown)`,
    Time: `read in ${formatDuration(readMs)}, checked in ${formatDuration(checkMs)}`,
  };
}

/** The worst anomaly that breaks the promised level, or else the worst one of all. */
function shownAnomaly({ anomalies, promised }: IsolationResult): Anomaly | undefined {
  return anomalies.find(({ breaks }) => breaks.some((level) => levelImplies(promised, level))) ?? anomalies[0];
}

export function storyOf(result: IsolationResult): IsolationStory | undefined {
  const anomaly = shownAnomaly(result);
  return anomaly === undefined ? undefined : { title: capital(anomaly.title), ...anomaly.explanation };
}

const capital = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

function levelLines({ levels, strongest }: IsolationResult, paint: Paint): readonly string[] {
  const broken = isolationLevels.filter((level) => levels[level].state === 'broken');
  const weakestBroken = broken.filter(
    (level) => !broken.some((other) => other !== level && levelImplies(level, other)),
  );
  const reasons = new Map<string, IsolationLevel[]>();
  for (const level of isolationLevels) {
    const finding = levels[level];
    if (finding.state === 'unknown') reasons.set(finding.reason, [...(reasons.get(finding.reason) ?? []), level]);
  }
  return [
    ...(strongest.length === 0 ? [] : [paint('strong', '  The strongest levels that this history keeps')]),
    ...strongest.map((level) => `    ${paint('good', level)}: ${levelPromises[level]}`),
    ...(weakestBroken.length === 0 ? [] : [paint('strong', '  The weakest levels that it breaks')]),
    ...weakestBroken.map((level) => `    ${paint('bad', level)}: ${levelPromises[level]}`),
    ...[...reasons].map(([reason, unknown]) => `  Not known: ${unknown.join(', ')} (${escapeLine(reason)})`),
  ];
}

function anomalyLines(anomalies: readonly Anomaly[], paint: Paint): readonly string[] {
  return [
    paint('strong', '  Anomalies'),
    ...anomalies.map(
      ({ title, transactions, breaks }) =>
        `    ${title}: ${plural(transactions, 'transaction')} took part${breaks.length === 0 ? '' : `; not allowed at ${breaks.join(' and ')} or above`}`,
    ),
  ];
}

function explanationLines({ title, explanation }: Anomaly, paint: Paint): readonly string[] {
  const { transactions, steps, conclusion } = explanation;
  return [
    paint('strong', `  ${capital(title)}`),
    ...transactions.flatMap((one) => [
      `    ${paint('strong', one.name)}  ${paint('quiet', placeOf(one))}`,
      ...one.operations.map((operation) => `        ${escapeLine(operation)}`),
    ]),
    ...steps.map(
      ({ from, to, reason }, at) =>
        `    (${at + 1}) ${transactions[from]?.name} must come before ${transactions[to]?.name}: ${escapeLine(reason)}`,
    ),
    `    ${escapeLine(conclusion)}`,
  ];
}

function placeOf({ client, places }: NamedTransaction): string {
  const lines = places.length === 0 ? '' : `${places.length === 1 ? 'line' : 'lines'} ${places.join('–')}`;
  return [escapeLine(client), lines].filter((part) => part !== '').join(', ');
}

/** One JSON object, with `schemaVersion` 1. */
export function jsonOf(file: string, { format, result, readMs, checkMs }: TransactionCheck): string {
  const { verdict, summary, ...rest } = result;
  const exitCode = exitCodeForVerdict(verdict, { allowUnknown: false });
  const timings = {
    readMs: Math.round(readMs),
    checkMs: Math.round(checkMs),
    peakMemoryBytes: process.resourceUsage().maxRSS * 1024,
  };
  return `${JSON.stringify({ schemaVersion: 1, verdict, summary, exitCode, file, format, ...rest, timings })}\n`;
}
