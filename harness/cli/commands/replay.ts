/** `harness replay` repeats the load and the faults of a finished run, at the same times. */
import path from 'node:path';
import type { RunVerdict } from '../../../core/history/index.ts';
import { readRunSetup } from '../../run/stored/saved-run.ts';
import type { Command, Flag } from '../command.ts';
import { configOf, settingFlags } from '../config-of.ts';
import { runInOwnNetworks } from '../own-networks.ts';
import { runRepeatedly } from '../run-repeatedly.ts';

/** Only flags for the number of runs and for their output. The finished run determines everything else. */
const flags: readonly Flag[] = settingFlags.filter(({ group }) => ['Repetition', 'Results', 'General'].includes(group));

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
  ],
  ownsNodes: true,
  run: async (args, context) => {
    const { io, workingDirectory } = context;
    const requested = await configOf(args, context);
    const given = path.resolve(workingDirectory, String(args['run']));
    const { directory, config: saved, plan, verdict } = await readRunSetup(given, context.registry);
    const { reporters, json, quiet, verbose, allowUnknown, runsDirectory, repeat, keepGoing } = requested;
    const thresholds = requested.thresholds.length > 0 ? requested.thresholds : saved.thresholds;
    const config = {
      ...saved,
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
    const elsewhere = await runInOwnNetworks([config], context);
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

function describeVerdict({ verdict, checkers }: RunVerdict): string {
  const decisive = Object.entries(checkers).flatMap(([name, result]) => (result.verdict === verdict ? [name] : []));
  return verdict === 'valid' || decisive.length === 0 ? verdict : `${verdict} (${decisive.join(', ')})`;
}
