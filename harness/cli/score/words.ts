/**
 * Describes the score: a table of bugs and checkers, a table of the runs without a bug, and the runs with a wrong
 * result.
 */
import { tableText } from '../../../core/util/table.ts';
import { formatDuration, painter, plural } from '../../../reports/index.ts';
import type { Score, ScoredRun } from '../../commands/test/index.ts';

export function describeScore(score: Score, colour: boolean): string {
  const paint = painter(colour);
  const ofBugs = score.runs.filter(({ bug }) => bug !== undefined);
  const ofReference = score.runs.filter(({ bug }) => bug === undefined);
  const wrong = score.runs.filter(({ outcome }) => ['survived', 'false-alarm', 'not-run'].includes(outcome));
  const good = score.survived === 0 && score.falseAlarms === 0 && wrong.length === 0 && score.runs.length > 0;
  const sections = [
    ...(ofBugs.length === 0 ? [] : [tableText(matrix(ofBugs))]),
    ...(ofReference.length === 0 ? [] : [tableText(referenceRows(ofReference))]),
    ...(wrong.length === 0
      ? []
      : [wrong.map((run) => `${paint('bad', describeOutcome(run))}\n  ${labelOf(run)}\n  ${run.summary}\n`).join('')]),
    `${paint(good ? 'good' : 'bad', describeTotal(score))}\n`,
  ];
  return sections.join('\n');
}

/**
 * Names a run, for example `fence-one-replica-skips under pause-leader (orders), seed 1`. Without a bug it starts with
 * `the reference`.
 */
export function labelOf({
  bug,
  nemesis,
  workload,
  seed,
}: Pick<ScoredRun, 'bug' | 'nemesis' | 'workload' | 'seed'>): string {
  return `${bug ?? 'the reference'} under ${nemesis} (${workload}), seed ${seed}`;
}

export function describeOutcome({ outcome, caughtBy = '', detectedMs, whyUnknown }: ScoredRun): string {
  const others = Object.keys(detectedMs).filter((name) => name !== caughtBy);
  switch (outcome) {
    case 'killed':
      return `killed: ${caughtBy} found a violation ${instant(detectedMs[caughtBy])}`;
    case 'survived':
      if (whyUnknown !== undefined) return `survived: ${caughtBy} said unknown. ${whyUnknown}`;
      return others.length === 0
        ? `survived: ${caughtBy} found no violation`
        : `survived: ${caughtBy} found no violation, only ${others.join(', ')} did`;
    case 'false-alarm':
      return `false alarm of ${others.join(', ')}`;
    case 'not-run':
      return 'no verdict';
    case 'valid':
    case 'unknown':
      return outcome;
    default:
      return outcome satisfies never;
  }
}

/** A checker that said unknown could not judge the run, which says nothing about whether it would find the bug. */
function describeSurvivals(survived: number, runs: readonly ScoredRun[]): string {
  const unjudged = runs.filter(({ outcome, whyUnknown }) => outcome === 'survived' && whyUnknown !== undefined).length;
  if (unjudged === 0) return `missed it in ${survived}`;
  if (unjudged === survived) return `said unknown in ${unjudged}`;
  return `missed it in ${survived - unjudged}, with ${unjudged} more unknown`;
}

function describeTotal({ killed, survived, clean, unknown, falseAlarms, runs }: Score): string {
  const ofBugs = runs.filter(({ bug }) => bug !== undefined).length;
  return [
    ...(ofBugs === 0
      ? []
      : [
          `the expected checker found the bug in ${killed} of ${plural(ofBugs, 'run')} (killed) and ${describeSurvivals(survived, runs)} (survived)`,
        ]),
    ...(ofBugs === runs.length
      ? []
      : [
          `${plural(falseAlarms, 'false alarm')} in ${plural(runs.length - ofBugs, 'run')} without a bug (${clean} valid, ${unknown} unknown)`,
        ]),
  ].join('; ');
}

/**
 * A row for each bug, and a column for each checker that found a violation in any run. `*` marks the checker that must
 * find the bug.
 */
function matrix(runs: readonly ScoredRun[]): readonly (readonly string[])[] {
  const bugs = [...new Set(runs.map(({ bug = '' }) => bug))];
  const checkers = [
    ...new Set(runs.flatMap(({ detectedMs, caughtBy = '' }) => [caughtBy, ...Object.keys(detectedMs)])),
  ].sort();
  const rows = bugs.map((bug) => {
    const ofBug = runs.filter((run) => run.bug === bug);
    const cells = checkers.map((checker) => {
      const mark = ofBug[0]?.caughtBy === checker ? '*' : '';
      const times = ofBug.flatMap(({ detectedMs }) =>
        Object.hasOwn(detectedMs, checker) ? [detectedMs[checker]] : [],
      );
      return times.length === 0 ? `–${mark}` : `${earliest(times)}${mark}`;
    });
    return [bug, `${ofBug.filter(({ outcome }) => outcome === 'killed').length}/${ofBug.length}`, ...cells];
  });
  return [['bug', 'killed', ...checkers], ...rows];
}

function referenceRows(runs: readonly ScoredRun[]): readonly (readonly string[])[] {
  const rows = [...new Set(runs.map(({ nemesis, workload }) => `${nemesis}\0${workload}`))].map((setup) => {
    const [nemesis = '', workload = ''] = setup.split('\0');
    const ofSetup = runs.filter((run) => run.nemesis === nemesis && run.workload === workload);
    return [`reference: ${nemesis}`, workload, ofSetup.map(({ outcome }) => outcome).join(', ')];
  });
  return [['without a bug', 'workload', 'result'], ...rows];
}

function earliest(times: readonly (number | null | undefined)[]): string {
  const known = times.filter((time) => typeof time === 'number');
  return known.length === 0 ? 'at the end' : formatDuration(Math.min(...known));
}

function instant(ms: number | null | undefined): string {
  return typeof ms === 'number' ? `after ${formatDuration(ms)} of load` : 'at the end';
}
