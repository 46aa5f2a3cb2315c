/** `harness replay` repeats the load and the faults of a finished run, at the same times. */

import path from 'node:path';
import type { RunVerdict } from '../../../core/history/index.ts';
import { defined } from '../../../core/util/defined.ts';
import { definitionFilesIn, type ResolvedConfig, targetFileIn, UsageError } from '../../config/index.ts';
import { readRunSetup } from '../../runs/index.ts';
import type { Arguments, Command, Flag } from '../command.ts';
import { configOf, settingFlags } from '../config-of.ts';
import { runWithOwnLoopback } from '../own-loopback.ts';
import { runInOwnNetworks } from '../own-networks.ts';
import { runRepeatedly } from '../run-repeatedly.ts';
import { rediscover } from '../system/rediscover.ts';

const movedFiles: Readonly<Record<string, string>> = {
  target: "The target's file, if it is not where the run had it",
  use: 'Files with your own definitions, if they are not where the run had them',
};

/** Flags for files that moved, for the number of runs and for their output. The run determines everything else. */
const flags: readonly Flag[] = settingFlags.flatMap((flag) => {
  const description = movedFiles[flag.name];
  if (description !== undefined) return [{ ...flag, description, defaultText: 'as in the run' }];
  return ['Repetition', 'Results', 'General'].includes(flag.group) ? [flag] : [];
});

export const replayCommand: Command = {
  name: 'replay',
  positionals: '<run>',
  summary: 'Repeat a finished run, with the same load and the same faults',
  flags,
  examples: [
    { line: 'harness replay runs/latest', explanation: 'repeat the newest run, with its settings, seed and schedule' },
    {
      line: 'harness replay runs/latest --repeat 10 --keep-going',
      explanation: 'repeat it ten times, to see how often it fails',
    },
    {
      line: 'harness replay downloads/seams/run --target ./shop/target.ts',
      explanation: 'repeat a run of another machine, whose target is at another place here',
    },
  ],
  ownsNodes: true,
  run: async (args, context) => {
    const { io, workingDirectory } = context;
    const { target: _target, use: _use, ...others } = args;
    const requested = await configOf(others, context);
    const given = path.resolve(workingDirectory, String(args['run']));
    const files = filesIn(args, workingDirectory);
    const setup = await readRunSetup(given, context.registry, (stored, run) => ({
      ...(files.target === undefined && rediscover(stored, run, workingDirectory, requested.runsDirectory)),
      ...files,
    }));
    const { directory, plan, verdict } = setup;
    const { discovery, ...saved } = setup.config;
    const { reporters, json, quiet, verbose, allowUnknown, runsDirectory, repeat, keepGoing } = requested;
    const thresholds = requested.thresholds.length > 0 ? requested.thresholds : saved.thresholds;
    const config = {
      ...saved,
      ...(files.target === undefined && defined({ discovery })),
      thresholds,
      reporters,
      json,
      quiet,
      verbose,
      allowUnknown,
      runsDirectory,
      repeat,
      keepGoing,
    };
    const elsewhere = (await runInOwnNetworks([config], context)) ?? (await runWithOwnLoopback(config, context));
    if (elsewhere !== undefined) return elsewhere;
    if (!quiet) {
      io.stderr(
        `replaying ${path.relative(workingDirectory, directory) || directory}, which was ${describeVerdict(verdict)}\n`,
      );
      io.stderr('load and faults are the same, but operations may interleave differently, so the verdict may differ\n');
      io.stderr(`seed ${config.seed}\n`);
    }
    return runRepeatedly(
      { ...config, name: typeof args['name'] === 'string' ? requested.name : saved.name },
      context,
      plan,
    );
  },
};

/** Only flags count: the environment and the configuration file name the target of new runs, which may be another. */
function filesIn(flags: Arguments, workingDirectory: string): Partial<Pick<ResolvedConfig, 'target' | 'use'>> {
  const sources = { flags, environment: {} };
  const [target, use] = [targetFileIn(sources), definitionFilesIn(sources)];
  if (target === undefined && flags['target'] !== undefined) {
    throw new UsageError({
      code: 'invalid-value',
      happened: `--target is ${String(flags['target'])}, which is not a file`,
      expected: "the path that the run's target has now, such as ./target.ts",
    });
  }
  const absolute = (file: string): string => path.resolve(workingDirectory, file);
  return defined({ target: target === undefined ? undefined : absolute(target), use: use?.map(absolute) });
}

function describeVerdict({ verdict, checkers }: RunVerdict): string {
  const decisive = Object.entries(checkers).flatMap(([name, result]) => (result.verdict === verdict ? [name] : []));
  return verdict === 'valid' || decisive.length === 0 ? verdict : `${verdict} (${decisive.join(', ')})`;
}
