/** Reads the failed run that is to be shrunk, and makes the configurations of smaller runs. */

import { defined } from '../../../../../core/util/defined.ts';
import { type ResolvedConfig, suggest, UsageError } from '../../../../config/index.ts';
import {
  entryNamed,
  type FilesInstead,
  type Registry,
  readRun,
  readRunSetup,
  scheduleSettings,
} from '../../../../runs/index.ts';
import { detectionTimes } from '../score/detection.ts';
import { type Candidate, type LengthOf, slowestPerSecond } from './candidate.ts';

export interface Subject {
  readonly directory: string;
  readonly config: ResolvedConfig;
  readonly original: Candidate;
  /** This checker must find a violation in the smaller run too. */
  readonly checker: string;
  /** Milliseconds of load until its violation could be noticed; absent when that was only possible at the end. */
  readonly detectedMs?: number;
  readonly lengthOf: LengthOf;
}

/** The only checker that judges while a run goes on, and so can end it early. */
const judgesEarly = 'linearizable';

/** `checker` defaults to the first one that found a violation. Throws a `UsageError` when it found none in this run. */
export async function openSubject(
  given: string,
  checker: string | undefined,
  registry: Registry,
  filesInstead?: FilesInstead,
): Promise<Subject> {
  const { directory, config, plan, verdict, registry: known } = await readRunSetup(given, registry, filesInstead);
  const { nemeses, workloads } = known;
  const violated = Object.entries(verdict.checkers).flatMap(([name, result]) =>
    result.verdict === 'invalid' ? [name] : [],
  );
  const wanted = checker ?? violated[0];
  if (wanted === undefined || !violated.includes(wanted))
    throw notFailed(directory, verdict.verdict, checker, violated);
  const { report } = await readRun(directory, registry);
  const detectedMs = detectionTimes(report)[wanted] ?? undefined;
  // Customers of a command who came one at a time have no rate.
  const usual = workloads.find(({ name }) => name === config.workload)?.defaults.ratePerSecond ?? slowestPerSecond;
  const ratePerSecond = config.rate ?? usual;
  return {
    directory,
    config,
    original: { plan, ratePerSecond },
    checker: wanted,
    ...defined({ detectedMs }),
    lengthOf: ({ nemesis, options }) =>
      entryNamed(nemeses, 'nemesis', nemesis).typicalDurationMs({ leaseMs: config.leaseMs }, options),
  };
}

/** The configuration of the original run, with the faults and the load of the candidate. */
export function candidateConfig(
  { config: { isAll: _, isTimeOpen: _open, ...config }, original, checker }: Subject,
  { plan, ratePerSecond }: Candidate,
): ResolvedConfig {
  const settled = scheduleSettings({ seed: config.seed, plan });
  return {
    ...config,
    ...(ratePerSecond === original.ratePerSecond ? {} : { rate: ratePerSecond }),
    timeMs: settled.timeMs,
    nemeses: settled.nemeses.map((name) => ({ name, options: {} })),
    // The run can end as soon as it has failed.
    failFast: config.failFast || checker === judgesEarly,
    repeat: 1,
  };
}

function notFailed(
  directory: string,
  verdict: string,
  checker: string | undefined,
  violated: readonly string[],
): UsageError {
  if (violated.length === 0 || checker === undefined) {
    return new UsageError({
      code: 'run-did-not-fail',
      happened: `the run in ${directory} is ${verdict}`,
      expected: 'a run in which a checker found a violation',
    });
  }
  return new UsageError({
    code: 'run-did-not-fail',
    happened: `in the run in ${directory}, ${checker} found no violation`,
    expected: `one of ${violated.join(', ')}`,
    advice: `--checker ${suggest(checker, violated) ?? violated[0] ?? ''}`,
  });
}
