/**
 * `harness compare` runs the same load and faults with different settings, one run after the other, and shows the
 * figures side by side.
 */
import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { defined } from '../../../core/util/defined.ts';
import { type ComparedRun, compareRun, comparisonHtml, comparisonText } from '../../../reports/index.ts';
import { exitCodes, type ResolvedConfig, UsageError } from '../../config/index.ts';
import { createRunsDirectory, readRun, readRunSetup } from '../../runs/index.ts';
import type { Command, CommandContext, Flag } from '../command.ts';
import { type Compared, planComparison } from '../compare-plan.ts';
import { settingFlags } from '../config-of.ts';
import { exitCodeAfter } from '../interrupted-exit.ts';
import { runWithOwnLoopback } from '../own-loopback.ts';
import { runInOwnNetworks } from '../own-networks.ts';
import { commandFlags } from '../system/flags.ts';
import { testConfigOf } from '../system/options.ts';

/**
 * Flags of `harness test` that don't apply: `compare` does each run once, prints its own results, and doesn't fail for
 * a verdict.
 */
const excludedFlags: ReadonlySet<string> = new Set([
  'repeat',
  'keep-going',
  'reporter',
  'add-reporter',
  'allow-unknown',
  'thresholds',
]);

const ownFlags: readonly Flag[] = [
  {
    name: 'vary',
    group: 'What is compared',
    kind: 'value',
    placeholder: 'setting=a,b',
    description: 'Do one run with each value of this setting; all other settings stay the same',
  },
  {
    name: 'figures',
    group: 'What is compared',
    kind: 'list',
    placeholder: 'names',
    description: 'More figures to show, separated by commas: numbers that a checker counted, such as saga.orders',
  },
];

export const compareCommand: Command = {
  name: 'compare',
  positionals: '[runs..]',
  takesCommand: true,
  summary: 'Compare the figures of several runs: new runs with different settings, or finished runs',
  flags: [...ownFlags, ...commandFlags, ...settingFlags.filter(({ name }) => !excludedFlags.has(name))],
  examples: [
    {
      line: 'harness compare --vary lease=1s,4s --nemesis pause-leader --time 60',
      explanation: 'compare a short and a long lease',
    },
    { line: 'harness compare runs/orders-kill/one runs/orders-kill/other', explanation: 'compare two finished runs' },
    {
      line: 'harness compare small.config.ts large.config.ts --seed 7',
      explanation: 'compare two configurations with the same seed',
    },
  ],
  ownsNodes: true,
  run: async (args, context) => {
    const { io, workingDirectory } = context;
    const plan = planComparison(args, workingDirectory);
    const figureNames = splitNames(args['figures']);
    const settings = await testConfigOf({ ...args, config: undefined }, context);
    const configs = await configsOf(plan, String(settings.seed), context);
    const elsewhere =
      (await runInOwnNetworks(configs.values(), context)) ?? (await runWithOwnLoopback(settings, context));
    if (elsewhere !== undefined) return elsewhere;
    const printProgress = (text: string): void => (settings.quiet ? undefined : io.stderr(`${text}\n`));
    const { runCounted } = await import('../../commands/test/several/counted-run.ts');
    const { prepare } = await import('../../runs/prepare/index.ts');

    const runs: ComparedRun[] = [];
    // The warm-up of a command picks a rate even for a given plan. The later runs must get the same one.
    let pickedRate: number | undefined;
    let exitCode: number = exitCodes.valid.code;
    for (const [index, compared] of plan.entries()) {
      if (io.signal.aborted) break;
      if (compared.kind === 'finished') {
        runs.push(
          compareRun(compared.label, (await readRun(compared.directory, context.registry)).report, figureNames),
        );
        continue;
      }
      const config = configs.get(compared);
      if (config === undefined) throw new Error(`${compared.label} has no configuration`);
      printProgress(`[${index + 1}/${plan.length}] ${compared.label}, seed ${config.seed} …`);
      // With a given plan, the warm-up keeps the rate. Runs under different loads could not be compared.
      const { plan: faults } = await prepare(config, context.registry);
      const rate = config.rate ?? pickedRate;
      const result = await runCounted(
        { ...config, ...defined({ rate }), reporters: ['html'] },
        context.registry,
        io,
        faults,
      );
      if (rate === undefined && result.report !== undefined)
        pickedRate = (await readRunSetup(result.report.run.runDirectory, context.registry)).config.rate;
      if (result.exitCode === exitCodes.leftovers.code) exitCode = result.exitCode;
      if (io.signal.aborted) break;
      printProgress(`    ${result.verdict ?? `no verdict: ${result.summary}`}`);
      if (result.report === undefined) exitCode = result.exitCode;
      else runs.push(compareRun(compared.label, result.report, figureNames));
    }
    if (runs.length > 0) await show(runs, describeCommon(plan, configs), settings, context);
    if (!io.signal.aborted) refuseUnknownFigures(figureNames, runs);
    return exitCodeAfter(exitCode, io.signal);
  },
};

/**
 * Resolves all configurations before the first run, so that a mistake in the last one is reported at once and not after
 * an hour.
 */
async function configsOf(
  plan: readonly Compared[],
  seed: string,
  context: CommandContext,
): Promise<ReadonlyMap<Compared, ResolvedConfig>> {
  const configs = new Map<Compared, ResolvedConfig>();
  for (const compared of plan)
    if (compared.kind === 'run') configs.set(compared, await testConfigOf({ seed, ...compared.args }, context));
  return configs;
}

async function show(
  runs: readonly ComparedRun[],
  lead: string,
  { json, runsDirectory, quiet }: ResolvedConfig,
  { io, workingDirectory }: CommandContext,
) {
  const directory = path.resolve(
    workingDirectory,
    runsDirectory,
    'compare',
    new Date().toISOString().replaceAll(/[:.]/g, '-'),
  );
  createRunsDirectory(path.resolve(workingDirectory, runsDirectory));
  await mkdir(directory, { recursive: true });
  const result = {
    schemaVersion: 1,
    runs: runs.map(({ label, figures, runDirectory }) => ({ label, figures, runDirectory })),
  };
  await writeFile(path.join(directory, 'compare.html'), await comparisonHtml({ lead, runs }));
  await writeFile(path.join(directory, 'compare.json'), `${JSON.stringify(result, undefined, 2)}\n`);
  io.stdout(json ? `${JSON.stringify(result)}\n` : comparisonText(runs));
  if (!quiet) io.stderr(`graph: ${path.relative(workingDirectory, path.join(directory, 'compare.html'))}\n`);
}

function describeCommon(plan: readonly Compared[], configs: ReadonlyMap<Compared, ResolvedConfig>): string {
  const [first] = configs.values();
  if (first === undefined) return 'Finished runs. Their loads and faults may differ.';
  const faults = first.nemeses.map(({ name }) => name).join(', ');
  const rest =
    configs.size < plan.length ? ' The runs that were already finished may have had other loads and faults.' : '';
  return `All new runs had the same load and the same schedule of faults: ${first.workload} under ${faults}, seed ${first.seed}.${rest}`;
}

function splitNames(given: unknown): readonly string[] {
  const items = Array.isArray(given) ? given.map(String) : typeof given === 'string' ? [given] : [];
  return items.flatMap((item) => item.split(',').map((name) => name.trim())).filter((name) => name !== '');
}

/**
 * Throws a `UsageError` for a figure that no run has. Its name is probably wrong, and it would look as if nothing was
 * counted.
 */
function refuseUnknownFigures(figureNames: readonly string[], runs: readonly ComparedRun[]): void {
  const unknown = figureNames.find((name) =>
    runs.every(({ figures }) => figures.every((figure) => figure.name !== name || figure.value === null)),
  );
  if (unknown === undefined) return;
  throw new UsageError({
    code: 'unknown-name',
    happened: `none of the runs has the figure "${unknown}"`,
    expected:
      'the name of a checker and of a number that it counted, such as saga.orders; see "examined" in verdict.json',
  });
}
