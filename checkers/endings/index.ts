/**
 * Endings: the verdict of an exploration. It is valid only if every required trial was run, reached its seam, and had
 * an ending that was expected or accepted.
 */
import {
  breaksPromise,
  type Ending,
  type Exploration,
  kindsWith,
  questionsOf,
  verdictOfEnding,
} from '../../core/evidence/exploration.ts';
import type { RunEvidence } from '../../core/evidence/index.ts';
import type { CheckResult, Evidence } from '../../core/history/index.ts';
import { counted } from '../../core/util/counted.ts';
import type { Checker } from '../checker.ts';
import { collectFindings, invalidResult, resultMaker } from '../evidence/index.ts';

const question = "Did each effect of a journey happen once, or not at all and the customer wasn't told otherwise?";
const clauses = [...kindsWith('breaksPromise'), 'rejected'] as const;
type Clause = (typeof clauses)[number];

export const endings: Checker = {
  name: 'endings',
  question,
  clauses,
  applies: ({ exploration }) => exploration !== undefined,
  check: checkEndings,
};

function checkEndings({ exploration }: RunEvidence): CheckResult {
  if (exploration === undefined) return resultMaker(question, { trials: 0 })('unknown', 'Nothing was explored.');
  const { trials, journeys, shards } = exploration;
  const made = trials.filter(({ status }) => status === 'made').length;
  const examined = {
    seams: journeys.flatMap(({ seams }) => seams).length,
    trials: made,
    endings: exploration.endings.length,
  };
  const findings = collectFindings<Clause>();
  const open: Evidence[] = [];
  for (const ending of exploration.endings) {
    const found = { summary: sentenceOf(ending, exploration), data: { ending: ending.id, repeat: ending.command } };
    const verdict = verdictOfEnding(ending);
    if (verdict === 'invalid') findings.violation(breaksPromise(ending) ? ending.kind : 'rejected', found);
    else if (verdict === 'unknown') open.push({ ...found, kind: 'context' });
  }
  if (findings.total > 0) return invalidResult(question, findings, examined, open);
  const result = resultMaker(question, examined, open);
  const undone = Map.groupBy(
    trials.filter(({ isRequired, status }) => isRequired && status !== 'made'),
    ({ status, why = '' }) => (status === 'skipped' ? `skipped: ${why}` : status),
  );
  const doubts = [
    ...exploration.doubts,
    ...(exploration.needs ?? []),
    ...(made > 0 ? doubtsOnChange(exploration) : []),
    ...questionsOf(exploration).map(({ text }) => text),
    ...(open.length > 0 ? [counted`${open.length} ending[s] [is|are] to review`] : []),
    ...[...undone].map(([why, some]) => `${counted`${some.length} trial[s] [was|were]`} ${why}`),
  ];
  if (doubts.length > 0) return result('unknown', `${doubts.join('; ')}.`);
  const part =
    shards !== undefined && shards.made.length < shards.of
      ? `this is shard ${shards.made.join(', ')} of ${shards.of}`
      : undefined;
  // A shard speaks only for its own trials. That some shard has made one is asked when they are merged.
  if (made === 0)
    return part !== undefined && (shards?.byTests || trials.some(({ leftOutBy }) => leftOutBy === 'shard'))
      ? result('valid', `No trial was due here; ${part}.`)
      : result('unknown', 'No trial was run.');
  const [leftOut = 0, alike = 0] = ['flag', 'sample'].map(
    (by) => trials.filter(({ leftOutBy }) => leftOutBy === by).length,
  );
  const unmade = trials.filter(
    ({ status, isOptional, leftOutBy }) =>
      status === 'not reached' || (status === 'skipped' && isOptional && !leftOutBy),
  ).length;
  const tests = exploration.testsLeftOut?.filter(({ like }) => like !== undefined).length ?? 0;
  const parts = [
    counted`${made} trial[s] had only endings that were expected${examined.endings > 0 ? ' or accepted' : ''}`,
    ...coverageOf(exploration),
    ...(unmade > 0 ? [counted`${unmade} optional trial[s] [was|were] not run`] : []),
    ...(leftOut > 0 ? [counted`${leftOut} [was|were] left out`] : []),
    ...(alike > 0 ? [counted`${alike} [was|were] skipped as similar to others`] : []),
    ...(tests > 0 ? [counted`${tests} test[s] [has|have] only steps that others have too`] : []),
    ...(part === undefined ? [] : [part]),
  ];
  return result('valid', `${parts.join('; ')}.`);
}

const filesShownMax = 3;

const listed = (files: readonly string[]): string =>
  files.slice(0, filesShownMax).join(', ') +
  (files.length > filesShownMax ? ` and ${files.length - filesShownMax} more` : '');

/** What a gate had no time for. */
function untriedIn({ trials, testsLeftOut = [] }: Exploration): readonly string[] {
  const untried = trials.filter(({ leftOutBy }) => leftOutBy === 'change').length;
  const unlearned = testsLeftOut.filter(({ like }) => like === undefined).length;
  return [
    ...(untried > 0 ? [counted`${untried} trial[s]`] : []),
    ...(unlearned > 0 ? [counted`${unlearned} journey[s]`] : []),
  ];
}

function doubtsOnChange(exploration: Exploration): readonly string[] {
  const { unassigned = [] } = exploration.change ?? {};
  const rest = untriedIn(exploration);
  if (unassigned.length === 0 || rest.length === 0) return [];
  return [
    `the change of ${listed(unassigned)} may affect any step, and there was no time for ${rest.join(' and ')}; to finish, allow more time with --budget, or run without --changed`,
  ];
}

/** Of a gate. Its verdict must not be taken for that of the system. */
function coverageOf(exploration: Exploration): readonly string[] {
  const { change, trials } = exploration;
  if (change === undefined) return [];
  const { since, named, unnamed } = change;
  const made = trials.filter(({ status }) => status === 'made');
  const touched = made.filter(({ isOfChange }) => isOfChange).length;
  const gap = unnamed.length > 0 ? `no stack names ${listed(unnamed)}` : `no step has changed since ${since}`;
  const spare = `${made.length - touched} were chosen by their harm`;
  // A shard doesn't know that the tests of another one pass the changed file.
  const chosen = touched > 0 && (change.unassigned ?? unnamed).length === 0 ? spare : `${gap}, so ${spare}`;
  const rest = untriedIn(exploration);
  return [
    ...(touched > 0
      ? [
          `${touched} of them cover the steps that the change since ${since} touches${named.length > 0 ? `, in ${listed(named)}` : ''}`,
        ]
      : []),
    ...(made.length > touched ? [chosen] : []),
    ...(rest.length > 0 ? [`the rest of the system was not tried (${rest.join(' and ')})`] : []),
  ];
}

function sentenceOf({ journey, trial, summary, retries }: Ending, { trials }: Exploration): string {
  const causes = trials.find(({ name }) => name === trial)?.failures.map(({ inWords }) => inWords) ?? [];
  return `${journey}: when ${[...causes, ...(retries ? ['the customer retries'] : [])].join(', and ')}, ${summary}.`;
}
