/**
 * Does one run, or repeats it. For repeated runs it prints one line each, the full report of each failed run, and the
 * failure rate.
 */
import type { SchedulePlan } from '../../nemesis/index.ts';
import { formatDuration, formatShare, plural, runReporters, verdictMark } from '../../reports/index.ts';
import type { CountedRun, CountedRunWithReport, Repetition, Wishes } from '../commands/test/index.ts';
import { describeTested, exitCodes, type ResolvedConfig } from '../config/index.ts';
import type { CommandContext } from './command.ts';
import { exitCodeAfter } from './interrupted-exit.ts';

/**
 * Resolves with the most serious exit code of all runs. `plan` replaces the faults that the configuration asks for.
 * `wishes` are for a single run.
 */
export async function runRepeatedly(
  config: ResolvedConfig,
  { io, registry }: CommandContext,
  plan?: SchedulePlan,
  wishes?: Wishes,
): Promise<number> {
  const { runTest } = await import('../commands/test/run-test.ts');
  if (config.repeat === 1)
    return exitCodeAfter((await runTest(config, registry, io, plan, wishes)).exitCode, io.signal);
  const [{ repeatRun }, { runCounted }] = await Promise.all([
    import('../commands/test/several/repeat.ts'),
    import('../commands/test/several/counted-run.ts'),
  ]);
  const repetition = await repeatRun({
    times: config.repeat,
    keepGoing: config.keepGoing,
    run: () => runCounted(config, registry, io, plan),
    signal: io.signal,
    onRun: async (result, number) => {
      if (config.json) return;
      if (config.reporters.includes('list')) await showFailure(result, config, { io, registry });
      io.stdout(`run ${number} of ${config.repeat}  ${describeRun(result)}\n`);
    },
  });
  io.stdout(
    config.json
      ? `${JSON.stringify(jsonOf(repetition, config))}\n`
      : `\ntested ${describeTested(config)}\n${describeRate(repetition, config)}\n`,
  );
  return exitCodeAfter(repetition.exitCode, io.signal);
}

async function showFailure(
  { report, exitCode }: CountedRunWithReport,
  { reporters, verbose }: ResolvedConfig,
  { io, registry }: Pick<CommandContext, 'io' | 'registry'>,
): Promise<void> {
  if (report === undefined || exitCode === exitCodes.valid.code) return;
  const { runDirectory } = report.run;
  await runReporters(registry.reporters, ['list'], report, {
    runDirectory,
    colour: io.colour,
    stdout: io.stdout,
    stderr: io.stderr,
    verbose,
    reporters,
  });
}

/** `✗ invalid: fencing  41.2 s  runs/…` */
function describeRun({ verdict, violated, durationMs, runDirectory, summary }: CountedRun): string {
  if (verdict === undefined) return `no verdict: ${summary}`;
  const result = violated.length === 0 ? verdict : `${verdict}: ${violated.join(', ')}`;
  return `${verdictMark[verdict]} ${result}  ${formatDuration(durationMs)}  ${runDirectory ?? ''}`;
}

function describeRate({ runs, failures }: Repetition, { keepGoing, repeat }: ResolvedConfig): string {
  const rate = `${failures} of ${plural(runs.length, 'run')} failed (${formatShare(failures, runs.length)})`;
  if (runs.length === repeat) return rate;
  return failures > 0 && !keepGoing
    ? `${rate}; stopped after the first failure (--keep-going continues)`
    : `${rate}; interrupted before all ${repeat} runs were done`;
}

function jsonOf({ runs, failures, exitCode }: Repetition, { seed, repeat }: ResolvedConfig) {
  return {
    schemaVersion: 1,
    seed,
    repeat,
    runs,
    failures,
    failureRate: runs.length === 0 ? null : failures / runs.length,
    exitCode,
  };
}
