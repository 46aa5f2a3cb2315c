/** `harness check --checker`: judges a history, or all evidence of a finished run, with one checker of runs. */
import path from 'node:path';
import type { Checker } from '../../../checkers/index.ts';
import { escapeLine, formatCount, painter, verdictMark, verdictTone } from '../../../reports/index.ts';
import { exitCodeForVerdict, suggest, UsageError } from '../../config/index.ts';
import type { RunEvidence } from '../../evidence/index.ts';
import type { CheckResult } from '../../history/index.ts';
import { HistoryFormatError, readHistoryFile } from '../../history/index.ts';
import { standardInput } from '../../history/text-file.ts';
import { withDefinitions } from '../../run/own-definitions.ts';
import { readRun } from '../../run/stored/saved-run.ts';
import type { Arguments, RegistryContext } from '../command.ts';
import { registryFor } from '../config-of.ts';
import { withTornLine } from './cut-off.ts';
import { findHistory } from './input.ts';
import { malformed, unreadable } from './judge.ts';
import { readCheckOptions } from './options.ts';

/** Resolves with the exit code. `name`: that of the checker. */
export async function checkByChecker(name: string, args: Arguments, context: RegistryContext): Promise<number> {
  if (args['model'] !== undefined) {
    throw new UsageError({
      code: 'conflicting-settings',
      happened: '--checker and --model are both given',
      expected: 'only one of the two: a model judges linearizability, a checker asks its own question',
    });
  }
  const { json, quiet, settings } = readCheckOptions(args);
  const { io } = context;
  const given = String(args['history']);
  const { evidence, registry, tornLine } = await evidenceOf(given, args, context);
  const result = withTornLine(await checkerNamed(name, registry.checkers).check(evidence, settings), tornLine);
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

interface Judgeable {
  readonly evidence: RunEvidence;
  /** With the checkers that the run's own files define now. */
  readonly registry: RegistryContext['registry'];
  readonly tornLine?: number | undefined;
}

/** Of a file there is only its history. Checkers that need more than that say so. */
async function evidenceOf(given: string, args: Arguments, context: RegistryContext): Promise<Judgeable> {
  const { registry, workingDirectory, io, known } = context;
  const file = given === standardInput ? given : path.resolve(workingDirectory, given);
  const input = await findHistory(file, known.linearizableWorkloads);
  if (input.run !== undefined && input.run.isCutOff !== true) {
    const { config, report } = await readRun(file, registry);
    return { evidence: report.evidence, registry: await withDefinitions(registry, config) };
  }
  const { operations, warnings, tornLine } = await readHistoryFile(input.file).catch((error: unknown) => {
    if (error instanceof Error && 'code' in error && String(error.code).startsWith('Z_')) throw unreadable(given, error.message);
    throw error instanceof HistoryFormatError ? malformed(given, error.line, error.message.replace(/^Line \d+: /, '')) : error;
  });
  for (const warning of warnings) io.stderr(`note: ${warning}\n`);
  const workload = input.run?.workload ?? '';
  const nothingElse = { traffic: [], logs: [], faults: [], windows: [], signals: [], nodes: [], replicas: [], nemeses: [] };
  return { evidence: { history: operations, workload, ...nothingElse }, registry: await registryFor(args, context), tornLine };
}

function describe({ verdict, question, summary, examined, evidence }: CheckResult, colour: boolean, quiet: boolean): string {
  const paint = painter(colour);
  const verdictLine = `${paint(verdictTone[verdict], `${verdictMark[verdict]} ${verdict.toUpperCase()}`)}  ${escapeLine(summary)}`;
  if (quiet) return `${verdictLine}\n`;
  const counts = Object.entries(examined).map(([what, count]) => `${formatCount(count)} ${what}`);
  const violations = evidence.map((found) => `  • ${escapeLine(found.summary)}`);
  return `${[verdictLine, '', `  ${question}`, paint('quiet', `  examined ${counts.join(', ')}`), ...violations].join('\n')}\n`;
}
