/** `harness check --checker`: judges a history, or all evidence of a finished run, with one checker of runs. */
import path from 'node:path';
import type { Checker } from '../../../checkers/index.ts';
import { escapeLine, formatCount, painter, verdictMark, verdictTone } from '../../../reports/index.ts';
import { exitCodeForVerdict, suggest, UsageError } from '../../config/index.ts';
import type { CheckResult } from '../../history/index.ts';
import { standardInput } from '../../history/text-file.ts';
import { withDefinitions } from '../../run/own-definitions.ts';
import { readRun } from '../../run/stored/saved-run.ts';
import type { Arguments, RegistryContext } from '../command.ts';
import { registryFor } from '../config-of.ts';
import { judgeFile } from './file-by-checker.ts';
import { findHistory } from './input.ts';
import { readCheckOptions } from './options.ts';
import type { CheckSettings } from './settings.ts';

/** Resolves with the exit code. `name`: that of the checker. */
export async function checkByChecker(name: string, args: Arguments, context: RegistryContext): Promise<number> {
  if (args['model'] !== undefined) {
    throw new UsageError({
      code: 'conflicting-settings',
      happened: '--checker and --model are both given',
      expected: 'only one of the two: a model judges linearizability, a checker asks its own question',
    });
  }
  const { json, quiet, ...options } = readCheckOptions(args);
  const { io, workingDirectory, known } = context;
  const given = String(args['history']);
  const file = given === standardInput ? given : path.resolve(workingDirectory, given);
  const input = await findHistory(file, known.linearizableWorkloads);
  const result =
    input.run !== undefined && input.run.isCutOff !== true
      ? await judgeRun(name, file, options.settings, context)
      : await judgeFile(checkerNamed(name, (await registryFor(args, context)).checkers), { ...options, ...input, given }, io.stderr);
  const exitCode = exitCodeForVerdict(result.verdict, { allowUnknown: false });
  io.stdout(
    json
      ? `${JSON.stringify({ schemaVersion: 1, checker: name, file: given, exitCode, ...result })}\n`
      : describe(result, io.colour, quiet),
  );
  return exitCode;
}

function checkerNamed(name: string, checkers: readonly Checker[]): Checker {
  const found = checkers.find((checker) => checker.name === name);
  if (found !== undefined) return found;
  const names = checkers.map((checker) => checker.name);
  const suggestion = suggest(name, names);
  throw new UsageError({
    code: 'unknown-name',
    happened: `there is no checker ${JSON.stringify(name)}`,
    expected: `one of ${names.join(', ')}`,
    ...(suggestion === undefined ? {} : { advice: `--checker ${suggestion}` }),
  });
}

/** A finished run, with the checkers that its own files define now. */
async function judgeRun(name: string, directory: string, settings: CheckSettings, context: RegistryContext): Promise<CheckResult> {
  const { config, report } = await readRun(directory, context.registry);
  const { checkers } = await withDefinitions(context.registry, config);
  return checkerNamed(name, checkers).check(report.evidence, settings);
}

function describe({ verdict, question, summary, examined, evidence }: CheckResult, colour: boolean, quiet: boolean): string {
  const paint = painter(colour);
  const verdictLine = `${paint(verdictTone[verdict], `${verdictMark[verdict]} ${verdict.toUpperCase()}`)}  ${escapeLine(summary)}`;
  if (quiet) return `${verdictLine}\n`;
  const counts = Object.entries(examined).map(([what, count]) => `${formatCount(count)} ${what}`);
  const violations = evidence.map((found) => `  • ${escapeLine(found.summary)}`);
  return `${[verdictLine, '', `  ${question}`, paint('quiet', `  examined ${counts.join(', ') || 'nothing'}`), ...violations].join('\n')}\n`;
}
