/**
 * `harness bugs` tests the checkers. It runs the reference pipeline with each seeded bug, which the checker named for
 * the bug must find. It also runs the pipeline without a bug, where no checker may find a violation.
 */
import { randomInt } from 'node:crypto';
import { defined } from '../../../core/util/defined.ts';
import { runReporters } from '../../../reports/index.ts';
import { planScore, runScore, type ScoreRun } from '../../commands/test/index.ts';
import {
  type BugEntry,
  type Catalogue,
  defaults,
  type ResolvedConfig,
  suggest,
  UsageError,
} from '../../config/index.ts';
import type { Arguments, Command } from '../command.ts';
import { configOf } from '../config-of.ts';
import { exitCodeAfter } from '../interrupted-exit.ts';
import { runInOwnNetworks } from '../own-networks.ts';
import { withFittingNemeses } from '../score/fitting.ts';
import { describeOutcome, describeScore, labelOf } from '../score/words.ts';
import { shardOf } from '../shard.ts';
import { wholeNumber } from '../whole-number.ts';

const mostSeeds = 1000;

export const bugsCommand: Command = {
  name: 'bugs',
  positionals: '[names..]',
  summary: 'Test the checkers: show what they find in the reference pipeline, with seeded bugs and without',
  flags: [
    {
      name: 'seeds',
      group: 'Runs',
      kind: 'value',
      placeholder: 'number',
      description: 'Number of seeds; each bug is run once with each seed',
      defaultText: '1',
    },
    {
      name: 'seed',
      group: 'Runs',
      kind: 'value',
      placeholder: 'number',
      description: 'Seed of the first run; the next runs count up from it',
      defaultText: 'a random one, which is printed',
    },
    {
      name: 'time',
      group: 'Runs',
      kind: 'value',
      placeholder: 'duration',
      description: 'How long the load of each run lasts',
      defaultText: 'as long as the bug needs, usually 30 to 60 s',
    },
    { name: 'bugs-only', group: 'Runs', kind: 'switch', description: 'Only run the pipeline with bugs' },
    { name: 'reference-only', group: 'Runs', kind: 'switch', description: 'Only run the pipeline without bugs' },
    {
      name: 'shard',
      group: 'Runs',
      kind: 'value',
      placeholder: 'n/count',
      description: 'One part of the runs, such as 2/4',
    },
    { name: 'json', group: 'Results', kind: 'switch', description: 'Print the result as one JSON object' },
    { name: 'quiet', group: 'Results', kind: 'switch', description: 'Do not show progress' },
    {
      name: 'runs-directory',
      group: 'Results',
      kind: 'value',
      placeholder: 'path',
      description: 'Directory where runs are stored',
      defaultText: 'runs',
    },
  ],
  examples: [
    {
      line: 'harness bugs',
      explanation: 'run all bugs, and the pipeline without a bug under every nemesis; a run takes about a minute',
    },
    {
      line: 'harness bugs fence-one-replica-skips --seeds 3',
      explanation: 'run one bug three times, and the pipeline without it under the same nemesis',
    },
    {
      line: 'harness bugs --reference-only --seeds 3 --json',
      explanation: 'only look for false alarms, and print JSON',
    },
  ],
  ownsNodes: true,
  run: async (args, context) => {
    const { io, registry } = context;
    const catalogue = await context.loadCatalogue();
    const plan = planOf(args, withFittingNemeses(catalogue, registry));
    // All configurations are checked before the first run, so that a mistake in the last one is reported at once.
    const configs = new Map<ScoreRun, ResolvedConfig>();
    const [{ runCounted }, { prepare }] = await Promise.all([
      import('../../commands/test/several/counted-run.ts'),
      import('../../runs/prepare/index.ts'),
    ]);
    for (const planned of plan) {
      // The bugs are in the reference pipeline, so a target in the configuration file must not apply.
      const flags = {
        ...planned.flags,
        ...runsDirectoryFlag(args),
        target: defaults.target,
        seed: String(planned.seed),
      };
      const config = await configOf(flags, context);
      await prepare(config, registry);
      configs.set(planned, config);
    }
    const elsewhere = await runInOwnNetworks(configs.values(), context);
    if (elsewhere !== undefined) return elsewhere;
    const printProgress = (text: string): void => (args['quiet'] === true ? undefined : io.stderr(`${text}\n`));
    const score = await runScore({
      plan,
      run: (planned) => {
        const config = configs.get(planned);
        if (config === undefined) throw new Error('a run of the score has no configuration');
        return runCounted({ ...config, reporters: [], quiet: true }, registry, io);
      },
      signal: io.signal,
      onBegin: ({ bug, seed, flags }, number) => {
        const subject = {
          ...(bug === undefined ? {} : { bug: bug.name }),
          nemesis: String(flags['nemesis']),
          workload: String(flags['workload']),
        };
        printProgress(`[${number}/${plan.length}] ${labelOf({ ...subject, seed })} …`);
      },
      onScored: async (scored, { report }) => {
        printProgress(`    ${describeOutcome(scored)}`);
        if (report === undefined || !['survived', 'false-alarm'].includes(scored.outcome)) return;
        // These runs need an explanation, so they get an HTML report.
        await runReporters(registry.reporters, ['html'], report, { ...io, runDirectory: report.run.runDirectory });
      },
    });
    io.stdout(
      args['json'] === true ? `${JSON.stringify({ schemaVersion: 1, ...score })}\n` : describeScore(score, io.colour),
    );
    return exitCodeAfter(score.exitCode, io.signal);
  },
};

function runsDirectoryFlag(args: Arguments): Arguments {
  return args['runs-directory'] === undefined ? {} : { 'runs-directory': args['runs-directory'] };
}

function planOf(args: Arguments, catalogue: Catalogue): readonly ScoreRun[] {
  const names = (Array.isArray(args['names']) ? args['names'] : []).map(String);
  for (const name of names) requireBug(name, catalogue.bugs);
  if (args['bugs-only'] === true && args['reference-only'] === true) {
    throw new UsageError({
      code: 'conflicting-settings',
      happened: '--bugs-only and --reference-only are both given',
      expected: 'only one of the two',
    });
  }
  const first = wholeNumber('seed', args['seed'], 0, Number.MAX_SAFE_INTEGER - mostSeeds) ?? randomInt(2 ** 32);
  const count = wholeNumber('seeds', args['seeds'], 1, mostSeeds) ?? 1;
  return planScore({
    catalogue,
    names,
    seeds: Array.from({ length: count }, (_, index) => first + index),
    ...(typeof args['time'] === 'string' ? { time: args['time'] } : {}),
    withBugs: args['reference-only'] !== true,
    withReference: args['bugs-only'] !== true,
    ...defined({ shard: shardOf(args['shard']) }),
  });
}

function requireBug(name: string, bugs: readonly BugEntry[]): void {
  const names = bugs.map((bug) => bug.name);
  if (names.includes(name)) return;
  throw new UsageError({
    code: 'unknown-name',
    happened: `there is no bug "${name}"`,
    expected: `one of ${names.join(', ')}`,
    advice: suggest(name, names) ?? 'harness list bugs',
  });
}
