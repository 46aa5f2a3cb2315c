/** `harness shrink` searches for the smallest schedule and load with which a failed run still fails in the same way. */

import path from 'node:path';
import { formatDuration, plural } from '../../../reports/index.ts';
import {
  type Candidate,
  candidateConfig,
  openSubject,
  type ShrinkResult,
  type Shrunk,
  saveShrunk,
  shrink,
  shrunkDirectory,
} from '../../commands/test/index.ts';
import { defaults, durationSyntax, exitCodes, parseDurationMs, replayCommand, UsageError } from '../../config/index.ts';
import { lengthMs, secretsOf, withRelativePaths } from '../../runs/index.ts';
import type { Command } from '../command.ts';
import { exitCodeAfter } from '../interrupted-exit.ts';
import { runWithOwnLoopback } from '../own-loopback.ts';
import { runInOwnNetworks } from '../own-networks.ts';
import { describeShrunk } from '../shrink-words.ts';
import { rediscover } from '../system/rediscover.ts';
import { wholeNumber } from '../whole-number.ts';

const defaultLimits = { runs: 3, maxRuns: 60, maxTimeMs: 30 * 60_000 };
const highestLimit = 10_000;

export const shrinkCommand: Command = {
  name: 'shrink',
  positionals: '<run>',
  summary: 'Find the smallest schedule and load with which a failed run still fails',
  flags: [
    {
      name: 'checker',
      group: 'Failure',
      kind: 'value',
      placeholder: 'name',
      description: 'Checker that must still find a violation',
      defaultText: 'the first one that found a violation in the run',
    },
    {
      name: 'runs',
      group: 'Effort',
      kind: 'value',
      placeholder: 'number',
      description:
        'Maximum number of runs for each smaller schedule; it counts as failing if half of its runs fail, or as many as of the original',
      defaultText: String(defaultLimits.runs),
    },
    {
      name: 'max-runs',
      group: 'Effort',
      kind: 'value',
      placeholder: 'number',
      description: 'Maximum number of runs in total',
      defaultText: String(defaultLimits.maxRuns),
    },
    {
      name: 'max-time',
      group: 'Effort',
      kind: 'value',
      placeholder: 'duration',
      description: 'Start no more runs after this time',
      defaultText: '30m',
    },
    {
      name: 'runs-directory',
      group: 'Results',
      kind: 'value',
      placeholder: 'path',
      description: 'Directory where the new runs are stored',
      defaultText: 'runs',
    },
    { name: 'json', group: 'Results', kind: 'switch', description: 'Print the result as one JSON object' },
    { name: 'quiet', group: 'Results', kind: 'switch', description: 'Do not show progress' },
  ],
  examples: [
    {
      line: 'harness shrink runs/latest',
      explanation: 'shrink the newest run; the best result so far is always in its directory',
    },
    { line: 'harness shrink runs/latest --runs 1', explanation: 'three times as fast, for a run that always fails' },
  ],
  ownsNodes: true,
  run: async (args, context) => {
    const { io, workingDirectory, registry } = context;
    const runs = wholeNumber('runs', args['runs'], 1, highestLimit) ?? defaultLimits.runs;
    const maxRuns = wholeNumber('max-runs', args['max-runs'], 1, highestLimit) ?? defaultLimits.maxRuns;
    const maxTimeMs = durationOf(args['max-time']) ?? defaultLimits.maxTimeMs;
    const checker = typeof args['checker'] === 'string' ? args['checker'] : undefined;
    const runsDirectory = typeof args['runs-directory'] === 'string' ? args['runs-directory'] : defaults.runsDirectory;
    const given = path.resolve(workingDirectory, String(args['run']));
    const subject = await openSubject(given, checker, registry, (stored, run) =>
      rediscover(stored, run, workingDirectory, runsDirectory),
    );
    const elsewhere =
      (await runInOwnNetworks([subject.config], context)) ?? (await runWithOwnLoopback(subject.config, context));
    if (elsewhere !== undefined) return elsewhere;
    const { runCounted } = await import('../../commands/test/several/counted-run.ts');
    const printProgress = (text: string): void => (args['quiet'] === true ? undefined : io.stderr(`${text}\n`));

    const startedAtMs = performance.now();
    let runsDone = 0;
    let leftBehind = false;
    const canContinue = (): boolean =>
      !io.signal.aborted && runsDone < maxRuns && performance.now() - startedAtMs < maxTimeMs;
    const resultFor = (
      best: Candidate,
      { original, reproduction }: Pick<ShrinkResult, 'original' | 'reproduction'>,
    ): Shrunk => ({
      checker: subject.checker,
      seed: subject.config.seed,
      from: sizeOf(subject.original),
      to: sizeOf(best),
      original,
      reproduction,
      runs: runsDone,
      tookMs: performance.now() - startedAtMs,
      command: secrets.shown(commandFor(best)),
    });
    const scheduleFile = path.join(shrunkDirectory(subject.directory), 'schedule.json');
    const commandFor = (best: Candidate): string =>
      replayCommand(
        {
          ...withRelativePaths(candidateConfig(subject, best), workingDirectory),
          schedule: path.relative(workingDirectory, scheduleFile),
        },
        registry.nemeses,
      );
    const secrets = secretsOf(subject.config);
    const unmeasured = { failures: 0, runs: 0 };

    const result = await shrink({
      ...subject,
      runs,
      run: async (candidate) => {
        if (!canContinue()) return undefined;
        const config = {
          ...candidateConfig(subject, candidate),
          reporters: [],
          runsDirectory,
          name: `${subject.config.name}-shrink`.slice(-100),
        };
        const result = await runCounted({ ...config, quiet: true, verbose: false }, registry, io, candidate.plan);
        leftBehind ||= result.exitCode === exitCodes.leftovers.code;
        if (io.signal.aborted) return undefined;
        runsDone += 1;
        const failed = result.violated.includes(subject.checker);
        printProgress(`    ${failed ? 'fails' : `does not fail: ${result.verdict ?? result.summary}`}`);
        return failed;
      },
      onTry: (what, candidate) => {
        if (canContinue()) printProgress(`[${runsDone}/${maxRuns} runs] ${what}: ${describeSize(candidate)}`);
      },
      onSmaller: (best) =>
        saveShrunk(
          subject.directory,
          best,
          resultFor(best, { original: unmeasured, reproduction: unmeasured }),
          secrets,
        ),
    });
    const shrunk = resultFor(result.best, result);
    if (result.reproduction.failures > 0) saveShrunk(subject.directory, result.best, shrunk, secrets);
    const isCutShort = runsDone >= maxRuns || performance.now() - startedAtMs >= maxTimeMs;
    if (args['json'] === true)
      io.stdout(`${JSON.stringify({ schemaVersion: 1, ...shrunk, faults: result.best.plan.faults })}\n`);
    else
      io.stdout(
        describeShrunk(shrunk, result.best.plan.faults, {
          isCutShort,
          directory: path.relative(workingDirectory, subject.directory),
        }),
      );
    const exitCode = result.original.failures > 0 ? exitCodes.valid.code : exitCodes.unknown.code;
    return exitCodeAfter(leftBehind ? exitCodes.leftovers.code : exitCode, io.signal);
  },
};

function sizeOf({ plan, ratePerSecond }: Candidate): Shrunk['to'] {
  return { faults: plan.faults.length, timeMs: lengthMs(plan), ratePerSecond };
}

function describeSize(candidate: Candidate): string {
  const { faults, timeMs, ratePerSecond } = sizeOf(candidate);
  return `${plural(faults, 'fault')} in ${formatDuration(timeMs)} at ${ratePerSecond}/s`;
}

function durationOf(given: unknown): number | undefined {
  if (given === undefined) return undefined;
  const ms = typeof given === 'string' ? parseDurationMs(given) : undefined;
  if (ms !== undefined) return ms;
  throw new UsageError({
    code: 'invalid-value',
    happened: `--max-time is ${JSON.stringify(given)}`,
    expected: durationSyntax,
  });
}
