/**
 * What the `list` reporter prints with `--verbose`: every checker with its question, the violations with their
 * evidence, and the facts of the run. The short end of the run follows it.
 */

import type { RunEvidence } from '../core/evidence/index.ts';
import type { CheckResult, Evidence, Operation } from '../core/history/index.ts';
import { checkersByVerdict, evidenceByKind, resolveOperations, resolveTraffic } from './evidence.ts';
import { type Paint, painter, verdictMark, verdictTone } from './text/colour.ts';
import { escapeLine } from './text/escape.ts';
import {
  formatCount,
  formatCounts,
  formatDuration,
  formatInstant,
  formatProperty,
  formatRate,
  formatValue,
} from './text/format.ts';
import { describeThreshold } from './text/threshold.ts';
import type { ReportInput } from './types.ts';

const shownEvidence = 5;
const shownRecords = 8;

export function detailedReport(input: ReportInput, colour: boolean): string {
  const { verdict, run, evidence } = input;
  const paint = painter(colour);
  const checkers = checkersByVerdict(verdict);
  const width = Math.max(0, ...checkers.map(([name]) => name.length));
  const invalid = checkers.filter(([, result]) => result.verdict === 'invalid');
  const unknown = checkers.filter(([, result]) => result.verdict === 'unknown');
  const lines = [
    '',
    ...checkers.flatMap(([name, result]) => checkerLines(name, result, width, paint)),
    ...invalid.flatMap(([name, result]) => violationLines(name, result, evidence, paint)),
    ...(unknown.length === 0
      ? []
      : [
          '',
          paint('strong', 'Not decided'),
          ...unknown.map(([name, result]) => `  ${paint('doubt', name)}: ${escapeLine(result.summary)}`),
        ]),
    '',
    ...factLines(input, paint),
    ...thresholdLines(run, paint),
    ...(run.remarks.length === 0
      ? []
      : ['', paint('strong', 'Remarks'), ...run.remarks.map((remark) => `  ${escapeLine(remark)}`)]),
  ];
  return `${lines.join('\n')}\n`;
}

function checkerLines(name: string, result: CheckResult, width: number, paint: Paint): readonly string[] {
  const indent = ' '.repeat(width + 6);
  return [
    `  ${paint(verdictTone[result.verdict], verdictMark[result.verdict])} ${paint('strong', escapeLine(name).padEnd(width))}  ${escapeLine(result.question)}`,
    `${indent}${escapeLine(result.summary)}`,
    paint('quiet', `${indent}examined ${escapeLine(formatCounts(result.examined)) || 'nothing'}`),
  ];
}

function violationLines(name: string, result: CheckResult, run: RunEvidence, paint: Paint): readonly string[] {
  const evidence = evidenceByKind(result);
  const more = evidence.length - shownEvidence;
  return [
    '',
    `${paint('bad', `${verdictMark.invalid} ${escapeLine(name)}`)}: ${escapeLine(result.summary)}`,
    ...evidence.slice(0, shownEvidence).flatMap((one) => evidenceLines(one, run, paint)),
    ...(more > 0 ? [paint('quiet', `  and ${more} more in verdict.json`)] : []),
  ];
}

function evidenceLines(evidence: Evidence, run: RunEvidence, paint: Paint): readonly string[] {
  const operations = resolveOperations(evidence, run, shownRecords);
  const traffic = resolveTraffic(evidence, run, shownRecords);
  const logLines = evidence.logLines ?? [];
  return [
    `  • ${escapeLine(evidence.summary)}`,
    ...logLines
      .slice(0, shownRecords)
      .map(
        ({ node, line }) => `      ${paint('quiet', `${escapeLine(node)} │`)} ${escapeLine(formatValue(line, 2_000))}`,
      ),
    ...omitted(logLines.length - shownRecords, 'log lines', paint),
    ...operations.records.map((operation) => `      ${operationLine(operation, paint)}`),
    ...omitted(operations.omitted, 'operations', paint),
    ...traffic.records.map(
      (request) =>
        `      ${paint('quiet', `request ${request.id}`)} ${formatInstant(request.receivedAt)} ${escapeLine(`${request.edge} ${request.method} ${request.path}`)} ${request.status ?? request.outcome}`,
    ),
    ...omitted(traffic.omitted, 'requests', paint),
    ...Object.entries(evidence.data ?? {}).map(([field, value]) => {
      const [name, text] = formatProperty(field, value);
      return `      ${paint('quiet', `${escapeLine(name)}:`)} ${escapeLine(text)}`;
    }),
  ];
}

function operationLine(operation: Operation, paint: Paint): string {
  const error = operation.error === undefined ? '' : ` ${operation.error.code}: ${operation.error.message}`;
  const key = operation.key === undefined ? '' : ` ${operation.key}`;
  const value = operation.value === undefined || operation.value === null ? '' : ` ${formatValue(operation.value)}`;
  return `${paint('quiet', `#${operation.index}`)} ${formatInstant(operation.time)} process ${operation.process} ${operation.type} ${escapeLine(`${operation.f}${key}${value}${error}`)}`;
}

function omitted(count: number, noun: string, paint: Paint): readonly string[] {
  return count > 0 ? [paint('quiet', `      and ${formatCount(count)} more ${noun}`)] : [];
}

function factLines({ run, verdict }: ReportInput, paint: Paint): readonly string[] {
  const notExercised = Object.keys(verdict.notExercised ?? {});
  const operations = Object.entries(run.stats.ops).map(
    ([f, { ok, fail, info }]) =>
      `${escapeLine(f)} ${formatCount(ok)} ok, ${formatCount(fail)} fail, ${formatCount(info)} info`,
  );
  const facts = [
    ['Load', `${run.workload}, ${formatRate(run.stats.opsPerSecond)} for ${formatDuration(run.durationMs)}`],
    ['Operations', operations.length === 0 ? 'none' : operations.join('; ')],
    ...(run.stats.missed === 0
      ? []
      : [
          [
            'Not started',
            `${formatCount(run.stats.missed)} of the planned operations, because every client was busy`,
          ] as const,
        ]),
    ['Faults', run.nemeses.length === 0 ? 'none' : run.nemeses.join(', ')],
    ...(run.bug === undefined ? [] : [['Seeded bug', run.bug] as const]),
    ...(notExercised.length === 0 ? [] : [['Not exercised', notExercised.join(', ')] as const]),
    ['Seed', String(run.seed)],
    ['Run directory', run.runDirectory],
  ] as const;
  return facts.map(([name, value]) => `  ${paint('quiet', name.padEnd(13))} ${escapeLine(value)}`);
}

function thresholdLines({ thresholds }: ReportInput['run'], paint: Paint): readonly string[] {
  if (thresholds.length === 0) return [];
  const tone = (crossed: boolean): 'bad' | 'good' => (crossed ? 'bad' : 'good');
  return [
    '',
    paint('strong', 'Thresholds'),
    ...thresholds.map((one) => `  ${paint(tone(one.crossed), escapeLine(describeThreshold(one)))}`),
  ];
}
