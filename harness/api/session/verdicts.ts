/** Judges a part of a run while it goes on, for the test that it belongs to. */

import { rename } from 'node:fs/promises';
import path from 'node:path';
import { composeVerdict } from '../../../checkers/index.ts';
import { checkJourneys } from '../../../checkers/journeys/index.ts';
import type { FaultRecord } from '../../../core/evidence/index.ts';
import type { JourneysEvidence, Subject } from '../../../core/evidence/journeys.ts';
import type { CheckResult } from '../../../core/history/index.ts';
import { readStory, runReporters, storyText } from '../../../reports/index.ts';
import { exitCodeForVerdict } from '../../config/index.ts';
import { checkLimits, flush, gather, maskedResults, type Run, summarize } from '../../runs/index.ts';
import type { Problem } from '../caller/messages.ts';

export function worstOf(found: readonly (Problem | undefined)[]): Problem | undefined {
  const problems = found.filter((problem) => problem !== undefined);
  if (problems.length === 0) return undefined;
  const verdict = problems.some((problem) => problem.verdict === 'invalid') ? 'invalid' : 'unknown';
  return { verdict, text: problems.map(({ text }) => text).join('\n\n') };
}

export function problemOfFault({ proofs }: FaultRecord): Problem | undefined {
  const failed = proofs.find(({ holds }) => !holds);
  if (failed === undefined) return undefined;
  const what = failed.claim.includes(' hit ')
    ? failed.claim.replace(' hit ', ' hit nothing at ')
    : `${failed === proofs[0] ? '' : `${proofs[0]?.claim}, but `}nothing shows that ${failed.claim}`;
  return { verdict: 'unknown', text: failed.detail === undefined ? what : `${what}; ${failed.detail}` };
}

/** With the story. In a test, any error of a journey's own code fails it. */
export async function problemOfJourneys(run: Run, journeys: JourneysEvidence): Promise<Problem | undefined> {
  const performed = journeys.performed.map(({ check, ...record }) =>
    check && !record.thrown ? { ...record, check } : record,
  );
  const history = run.recorder.operations;
  const { verdict, summary, evidence } = checkJourneys({ journeys: { ...journeys, performed }, history });
  if (verdict === 'valid' || evidence[0] === undefined) return undefined;
  const { subject, stack } = evidence[0].data as { subject?: Subject; stack?: string };
  await flush(run);
  const sources = { ...run.seen, runDirectory: run.directory, history, startedAtIso: run.clock.startedAtIso };
  const story = subject && `\n${storyText(await readStory({ ...sources, mask: run.secrets.shown }, subject))}`;
  return { verdict, text: [summary, stack, story].filter(Boolean).join('\n') };
}

export interface FailedTest {
  readonly number: number;
  readonly beganAt: number;
  readonly problem: Problem;
  readonly journeys: JourneysEvidence;
}

/** Returns the path of the report. */
export async function reportTest(
  run: Run,
  { number, beganAt, problem, journeys }: FailedTest,
): Promise<string | undefined> {
  const { directory: runDirectory, registry, observer, clock } = run;
  await flush(run);
  const span = { from: beganAt, to: clock.now() };
  const faults = run.seen.faults.filter(({ startedAt }) => startedAt >= beganAt);
  const evidence = {
    ...(await gather(run)),
    faults,
    journeys,
    windows: [...run.windows.all, { name: 'faults', ...span } as const],
  };
  const ofJourneys = checkJourneys(evidence);
  const question = 'Did the test pass?';
  const summary = problem.text.split('\n')[0] ?? '';
  const data = { clause: 'check', subject: { title: 'the test', words: [], alone: span } };
  const kind = problem.verdict === 'invalid' ? 'violation' : 'context';
  const result: CheckResult =
    ofJourneys.evidence.length > 0
      ? ofJourneys
      : { verdict: problem.verdict, question, summary, examined: { tests: 1 }, evidence: [{ kind, summary, data }] };
  const checkers = [
    { name: 'journeys', question, check: () => result },
    ...registry.checkers.filter(({ name }) => name === 'efficacy'),
  ];
  const verdict = await composeVerdict(evidence, checkers, checkLimits);
  const exitCode = exitCodeForVerdict(verdict.verdict, { allowUnknown: false });
  const input = { verdict, evidence, run: summarize(run, { verdict, thresholds: [], exitCode }) };
  const out = { runDirectory, colour: false, stdout: observer.note, stderr: observer.note };
  if ((await runReporters(registry.reporters, ['html'], maskedResults(input, run.secrets), out)).length > 0)
    return undefined;
  const file = path.resolve(runDirectory, `test-${number}.html`);
  await rename(path.join(runDirectory, 'report.html'), file);
  return file;
}
