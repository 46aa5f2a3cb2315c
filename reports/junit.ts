/**
 * `junit`: writes `junit.xml`, which most CI systems can display. Each checker is a test case: `failure` if it is
 * invalid, `error` if it is unknown, because that must not look like a pass. If the run accepts unknown checkers (exit
 * code 0), they are `skipped`. Each threshold is a test case too. In an exploration, each trial is one, and one more
 * has its doubts.
 */

import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import type { CheckResult, Verdict } from '../core/history/index.ts';
import { evidenceByKind } from './evidence.ts';
import { type ExplorationView, endingText, explorationIn, whenOf } from './exploration/index.ts';
import { escapeUnseen } from './text/escape.ts';
import { clip, formatValue } from './text/format.ts';
import { describeThreshold } from './text/threshold.ts';
import type { AbortedRun, Reporter, ReportInput } from './types.ts';

const maxDetailCharacters = 20_000;

interface TestCase {
  readonly name: string;
  readonly outcome: 'passed' | 'failure' | 'error' | 'skipped';
  /** Absent: the verdict that the outcome stands for. */
  readonly type?: 'threshold' | 'aborted';
  readonly message: string;
  readonly detail: string;
}

export const junitReporter: Reporter = {
  name: 'junit',
  async report(input, out) {
    await writeFile(path.join(out.runDirectory, 'junit.xml'), junitXml(input));
  },
  async reportAborted(run, out) {
    const [message = ''] = run.error.split('\n', 1);
    const detail = `${clip(run.error, maxDetailCharacters)}\nReplay: ${run.replayCommand}`;
    const xml = suiteXml(run, [{ name: 'run', outcome: 'error', type: 'aborted', message, detail }]);
    await writeFile(path.join(out.runDirectory, 'junit.xml'), xml);
  },
};

export function junitXml(input: ReportInput): string {
  return suiteXml(input.run, testCases(input));
}

function suiteXml(run: Omit<AbortedRun, 'error'>, cases: readonly TestCase[]): string {
  const count = (outcome: TestCase['outcome']): number => cases.filter((one) => one.outcome === outcome).length;
  const seconds = (run.durationMs / 1000).toFixed(3);
  const counts = `tests="${cases.length}" failures="${count('failure')}" errors="${count('error')}"`;
  const properties = [
    ['seed', String(run.seed)],
    ['replay', run.replayCommand],
    ['run directory', run.runDirectory],
    ['workload', run.workload],
    ['nemeses', run.nemeses.join(', ')],
  ] as const;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="seamproof" ${counts} time="${seconds}">`,
    `  <testsuite name="${escapeXml(run.name)}" ${counts} skipped="${count('skipped')}" time="${seconds}" timestamp="${escapeXml(run.startedAtIso)}">`,
    '    <properties>',
    ...properties.map(([name, value]) => `      <property name="${escapeXml(name)}" value="${escapeXml(value)}"/>`),
    '    </properties>',
    ...cases.map((one) => testCaseXml(one, run.name)),
    '  </testsuite>',
    '</testsuites>',
    '',
  ].join('\n');
}

function checkerCases({ verdict, run }: ReportInput): TestCase[] {
  return Object.entries(verdict.checkers).map(([name, result]) => {
    const outcome = outcomeOf(result.verdict, run.exitCode);
    return { name, outcome, message: result.summary, detail: detailOf(result, run.replayCommand) };
  });
}

function trialCases(view: ExplorationView, { run }: ReportInput): TestCase[] {
  const replay = `Replay: ${run.replayCommand}`;
  const crashesOf = ({ crashes = [] }: ExplorationView['cells'][number]['trial']): readonly string[] =>
    view.crashes.flatMap(({ id, text, stack }) => (crashes.includes(id) ? [text, ...stack].join('\n') : []));
  const cases = view.cells.map(({ trial, verdict, meaning, endings }): TestCase => {
    const open = endings.filter((ending) => ending.verdict !== 'valid');
    const isKnown = open.length > 0 && open.every(({ knownBecause }) => knownBecause !== undefined);
    const texts = open.map((ending) =>
      ending.trial === trial.name
        ? endingText(ending, view, true)
        : `It ends like a simpler trial:\n${endingText(ending, view, false)}`,
    );
    return {
      name: trial.name,
      outcome: verdict === undefined || isKnown ? 'skipped' : outcomeOf(verdict, run.exitCode),
      message: open[0] === undefined ? meaning : `${whenOf(trial)}, ${open[0].summary} (${open[0].label})`,
      detail: [...crashesOf(trial), ...texts.map((text) => clip(text, maxDetailCharacters)), replay].join('\n\n'),
    };
  });
  if (view.doubts.length === 0) return cases;
  const outcome = outcomeOf('unknown', run.exitCode);
  return [...cases, { name: 'exploration', outcome, message: view.doubts.join('; '), detail: replay }];
}

function testCases(input: ReportInput): readonly TestCase[] {
  const { verdict, run } = input;
  const view = explorationIn(input);
  const cases = view === undefined ? checkerCases(input) : trialCases(view, input);
  const hasCheckers = cases.length > 0;
  for (const threshold of run.thresholds) {
    const message = `threshold ${describeThreshold(threshold)}`;
    cases.push({
      name: `threshold ${threshold.text}`,
      outcome: threshold.crossed ? 'failure' : 'passed',
      type: 'threshold',
      message,
      detail: `${message}\nReplay: ${run.replayCommand}`,
    });
  }
  // A run can fail although no test case did: clean-up failed, the history is invalid, or there was no checker.
  const hasFailure = cases.some(({ outcome }) => outcome === 'failure' || outcome === 'error');
  if (!hasFailure && (run.exitCode !== 0 || verdict.verdict !== 'valid')) {
    const outcome = verdict.verdict === 'invalid' ? 'failure' : run.exitCode === 0 ? 'skipped' : 'error';
    if (outcome !== 'skipped' || !hasCheckers) {
      cases.push({
        name: 'run',
        outcome,
        message: `${verdict.summary} (exit code ${run.exitCode})`,
        detail: `Replay: ${run.replayCommand}`,
      });
    }
  }
  return cases;
}

function outcomeOf(verdict: Verdict, exitCode: number): TestCase['outcome'] {
  switch (verdict) {
    case 'valid':
      return 'passed';
    case 'invalid':
      return 'failure';
    case 'unknown':
      return exitCode === 0 ? 'skipped' : 'error';
  }
}

function detailOf(result: CheckResult, replayCommand: string): string {
  const evidence = evidenceByKind(result).flatMap((one) => [
    `- ${one.summary}`,
    ...(one.logLines ?? []).map(({ node, line }) => `    ${node}: ${line}`),
    ...(one.operations === undefined ? [] : [`    operations ${one.operations.join(', ')}`]),
    ...(one.data === undefined ? [] : [`    ${formatValue(one.data, 2_000)}`]),
  ]);
  const body = clip([result.question, result.summary, ...evidence].join('\n'), maxDetailCharacters);
  return `${body}\nReplay: ${replayCommand}`;
}

function testCaseXml({ name, outcome, type, message, detail }: TestCase, suite: string): string {
  const open = `    <testcase classname="${escapeXml(suite)}" name="${escapeXml(name)}" time="0"`;
  switch (outcome) {
    case 'passed':
      return `${open}/>`;
    case 'skipped':
      return `${open}><skipped message="${escapeXml(message)}"/></testcase>`;
    case 'failure':
    case 'error':
      return `${open}><${outcome} type="${type ?? (outcome === 'failure' ? 'invalid' : 'unknown')}" message="${escapeXml(message)}">${escapeXml(detail)}</${outcome}></testcase>`;
  }
}

const entities: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&apos;',
  '\n': '&#10;',
  '\t': '&#9;',
};

/**
 * Escapes text and attribute values. XML 1.0 can't contain most control characters, lone surrogates, U+FFFE or U+FFFF.
 */
function escapeXml(text: string): string {
  return escapeUnseen(text)
    .replace(/[\uFFFE\uFFFF]/g, '\uFFFD')
    .replace(/[&<>"'\n\t]/g, (character: string) => entities[character] ?? character);
}
