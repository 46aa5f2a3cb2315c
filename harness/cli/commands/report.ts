/**
 * `harness report` writes the reports of a run again. It reads the stored verdict and checks nothing again. Only a run
 * that never finished has no verdict yet, and is judged by what it recorded. Shards are merged, even if there is only
 * one, since a CI job gives the command whichever have survived.
 */
import path from 'node:path';
import { runReporters } from '../../../reports/index.ts';
import { defaults, exitCodes, resolveReporters } from '../../config/index.ts';
import { forReports, isCutOff, judgeCutOff, readRun } from '../../runs/index.ts';
import type { Command } from '../command.ts';
import { mergeShards } from '../shards.ts';

export const reportCommand: Command = {
  name: 'report',
  positionals: '<run..>',
  summary: 'Write the reports of a finished run again, or merge the runs of shards',
  flags: [
    {
      name: 'reporter',
      group: 'Results',
      kind: 'list',
      placeholder: 'names',
      description: 'Reporters, separated by commas',
      defaultText: defaults.reporters.join(','),
    },
    {
      name: 'verbose',
      group: 'General',
      kind: 'switch',
      description: 'Print all details of the run, and stack traces of errors',
    },
  ],
  examples: [
    { line: 'harness report runs/latest --reporter html', explanation: 'write the HTML report of the newest run' },
  ],
  run: async (args, context) => {
    const { io, registry, loadCatalogue, workingDirectory } = context;
    const reporters = resolveReporters(args, (await loadCatalogue()).reporters);
    const [directory = '', ...others] = [args['run']].flat().map((run) => path.resolve(workingDirectory, String(run)));
    if (others.length > 0) return mergeShards([directory, ...others], { reporters }, context);
    const stored = isCutOff(directory)
      ? await judgeCutOff(directory, registry)
      : forReports(await readRun(directory, registry));
    const { report } = stored;
    const { runDirectory } = report.run;
    const isMerged = stored.config.shard !== undefined;
    // The files of a shard are written again, but only the verdict of the whole is shown.
    const own = isMerged ? reporters.filter((name) => ['html', 'junit', 'markdown'].includes(name)) : reporters;
    const failures = await runReporters(registry.reporters, own, report, {
      runDirectory,
      colour: io.colour,
      stdout: io.stdout,
      stderr: io.stderr,
      verbose: args['verbose'] === true,
      reporters: own,
    });
    if (isMerged) return mergeShards([runDirectory], { reporters }, context);
    // The exit code says only whether the reports were written. The verdict of the run doesn't matter here.
    return failures.length === 0 ? exitCodes.valid.code : exitCodes.internal.code;
  },
};
