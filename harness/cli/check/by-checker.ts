/** `harness check --checker`: judges a history, or all evidence of a finished run, with one checker of runs. */
import path from 'node:path';
import type { Checker } from '../../../checkers/index.ts';
import { type CheckResult, shortText } from '../../../core/history/index.ts';
import { standardInput } from '../../../core/history/text-file.ts';
import { defined } from '../../../core/util/defined.ts';
import { escapeLine, formatCount, painter, verdictMark, verdictTone } from '../../../reports/index.ts';
import { type FileResult, judgeFile } from '../../check/checker-stages.ts';
import { mayBeMissing } from '../../check/normalise/missing-objects.ts';
import type { CheckSettings } from '../../check/settings.ts';
import { exitCodeForVerdict, suggest, UsageError } from '../../config/index.ts';
import { withDefinitions } from '../../run/own-definitions.ts';
import { readRun } from '../../run/stored/saved-run.ts';
import type { Arguments, RegistryContext } from '../command.ts';
import { registryFor } from '../config-of.ts';
import { findHistory } from './input.ts';
import { readCheckOptions } from './options.ts';
import { readWords } from './words.ts';

/** Resolves with the exit code. `name`: that of the checker. */
export async function checkByChecker(name: string, args: Arguments, context: RegistryContext): Promise<number> {
  if (args['model'] !== undefined) {
    throw new UsageError({
      code: 'conflicting-settings',
      happened: '--checker and --model are both given',
      expected: 'only one of the two: a model judges linearizability, a checker asks its own question',
    });
  }
  refuseFlagsOfModels(args);
  const { json, quiet, ...options } = readCheckOptions(args);
  const { io, workingDirectory, known } = context;
  const given = String(args['history']);
  const file = given === standardInput ? given : path.resolve(workingDirectory, given);
  const input = await findHistory(file, known.linearizableWorkloads);
  const { read, ...result }: FileResult =
    input.run !== undefined && input.run.isCutOff !== true
      ? await judgeRun(name, file, options.settings, context)
      : await judgeFile(checkerNamed(name, (await registryFor(args, context)).checkers), { ...options, ...input, given }, io.stderr);
  const exitCode = exitCodeForVerdict(result.verdict, { allowUnknown: false });
  io.stdout(
    json
      ? `${JSON.stringify({ schemaVersion: 1, checker: name, file: given, ...read, exitCode, ...result })}\n`
      : describe({ ...result, ...defined({ read }) }, io.colour, quiet),
  );
  return exitCode;
}

const flagsOfModels = ['initial', 'initial-by-key', 'nil-reads', 'failed-cas', 'write-answers', 'isolation', 'html'];

/** A checker would ignore them, and its verdict would not be the one that the user asked for. */
function refuseFlagsOfModels(args: Arguments): void {
  const isIgnored = (name: string): boolean => args[name] !== undefined && !(name === 'nil-reads' && mayBeMissing(String(args['checker'])));
  const flag = args['partition'] === 'none' ? 'partition none' : flagsOfModels.find(isIgnored);
  if (flag === undefined) return;
  throw new UsageError({
    code: 'conflicting-settings',
    happened: `--${flag} has no meaning with --checker`,
    expected: `--model in place of --checker, or no --${flag}`,
  });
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

function describe({ verdict, question, summary, examined, evidence, read }: FileResult, colour: boolean, quiet: boolean): string {
  const paint = painter(colour);
  const verdictLine = `${paint(verdictTone[verdict], `${verdictMark[verdict]} ${verdict.toUpperCase()}`)}  ${sentence(summary)}`;
  if (quiet) return `${verdictLine}\n`;
  const counts = Object.entries(examined).map(([what, count]) => `${formatCount(count)} ${what}`);
  const violations = evidence.map((found) => `  • ${sentence(found.summary)}`);
  const facts = [...(read === undefined ? [] : [readWords(read)]), `examined ${counts.join(', ') || 'nothing'}`];
  return `${[verdictLine, '', `  ${question}`, paint('quiet', `  ${facts.join(' · ')}`), ...violations].join('\n')}\n`;
}

/** A checker may quote a value whole. The words after it must stay visible. */
function sentence(text: string): string {
  const short = text.replace(/\S+/g, (word) => shortText(word));
  return escapeLine(short.length <= 1_000 ? short : `${shortText(short.slice(0, -200), 300)} ${short.slice(-200)}`);
}
