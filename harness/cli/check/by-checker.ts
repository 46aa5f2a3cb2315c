/** `harness check --checker`: finds the checker, also among the user's own, and prints its result. */

import path from 'node:path';
import type { Checker } from '../../../checkers/index.ts';
import { type CheckResult, shortText } from '../../../core/history/index.ts';
import { isNumbered, Secrets } from '../../../core/secrets/index.ts';
import { defined } from '../../../core/util/defined.ts';
import { escapeLine, formatCounts, painter, verdictMark, verdictTone } from '../../../reports/index.ts';
import { type CheckerCheck, type CheckSettings, checkerNamed } from '../../commands/check/index.ts';
import { definitionFilesIn, exitCodeForVerdict } from '../../config/index.ts';
import { readOriginals, readRun, runFiles, secretsOf, withDefinitions } from '../../runs/index.ts';
import type { Arguments, LightContext } from '../command.ts';
import { registryFor } from '../config-of.ts';
import type { CheckFlags } from './options.ts';
import { readWords } from './words.ts';

export async function findChecker(name: string, args: Arguments, context: LightContext): Promise<Checker> {
  return checkerNamed(name, (await registryFor(args, { ...context, registry: await context.loadRegistry() })).checkers);
}

/** Judges all evidence of a finished run, with the checkers that its own files and those of `--use` define now. */
export async function checkRun(
  name: string,
  historyFile: string,
  settings: CheckSettings,
  args: Arguments,
  context: LightContext,
): Promise<CheckerCheck> {
  const registry = await context.loadRegistry();
  const directory = path.dirname(historyFile);
  const secrets = new Secrets([], readOriginals(directory));
  const { config, report } = await readRun(directory, registry, secrets);
  const given = definitionFilesIn({ flags: args, environment: {} })?.map((file) =>
    path.resolve(context.workingDirectory, file),
  );
  // The run's files come last, and only if they are needed: `--use` may name a copy of one, or one that has moved.
  const { checkers: ofFlag } = await withDefinitions(registry, defined({ use: given }));
  const { checkers } = ofFlag.some((checker) => checker.name === name)
    ? { checkers: ofFlag }
    : await withDefinitions(registry, config);
  const checker = checkerNamed(name, checkers);
  // The signals are judged with their masks during the run too.
  const { signals, target, ...recorded } = report.evidence;
  const lost = new Set<string>();
  const evidence = {
    ...secrets.revealed(recorded, (mask) => lost.add(mask)),
    ...secrets.revealed(defined({ target })),
    signals,
  };
  const result = [...lost].some(isNumbered) ? withoutOriginals(checker) : await checker.check(evidence, settings);
  return { kind: 'checker', notes: [], result: secretsOf(config, {}, secrets.originals).stored(result) };
}

/** A value that is masked by its name in one place may stand in clear in another, where the checker would miss it. */
const withoutOriginals = ({ question }: Checker): CheckResult => ({
  verdict: 'unknown',
  question,
  summary: `Secrets in the evidence are masked, and the run has no ${runFiles.originals} with their values`,
  examined: {},
  evidence: [],
});

export function describeByChecker(
  file: string,
  { result, read }: CheckerCheck,
  { options, json, quiet }: CheckFlags,
  colour: boolean,
): string {
  if (!json) return describe(result, read, colour, quiet);
  const exitCode = exitCodeForVerdict(result.verdict, { allowUnknown: false });
  return `${JSON.stringify({ schemaVersion: 1, checker: options.checker, file, ...read, exitCode, ...result })}\n`;
}

function describe(
  { verdict, question, summary, examined, evidence }: CheckResult,
  read: CheckerCheck['read'],
  colour: boolean,
  quiet: boolean,
): string {
  const paint = painter(colour);
  const verdictLine = `${paint(verdictTone[verdict], `${verdictMark[verdict]} ${verdict.toUpperCase()}`)}  ${sentence(summary)}`;
  if (quiet) return `${verdictLine}\n`;
  const violations = evidence.map((found) => `  • ${sentence(found.summary)}`);
  const facts = [...(read === undefined ? [] : [readWords(read)]), `examined ${formatCounts(examined) || 'nothing'}`];
  return `${[verdictLine, '', `  ${question}`, paint('quiet', `  ${facts.join(' · ')}`), ...violations].join('\n')}\n`;
}

/** A checker may quote a value whole. The words after it must stay visible. */
function sentence(text: string): string {
  const short = text.replace(/\S+/g, (word) => shortText(word));
  return escapeLine(short.length <= 1_000 ? short : `${shortText(short.slice(0, -200), 300)} ${short.slice(-200)}`);
}
