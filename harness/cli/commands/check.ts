/** `harness check` judges a recorded history from its file alone, also those of other tools: see docs/checking-histories.md. */
import path from 'node:path';
import { standardInput } from '../../../core/history/text-file.ts';
import { defined } from '../../../core/util/defined.ts';
import { escapeLine, runReporters } from '../../../reports/index.ts';
import { withoutEnd } from '../../check/cut-off.ts';
import { judge, malformed } from '../../check/supervise.ts';
import { exitCodeForVerdict } from '../../config/index.ts';
import { findHistory, refuseWithoutModel } from '../check/input.ts';
import { jsonReport } from '../check/json.ts';
import { checkFlags, readCheckOptions } from '../check/options.ts';
import { concernsTransactions } from '../check/transactions/recognise.ts';
import { type CheckReport, describeReport } from '../check/words.ts';
import type { LightCommand, LightContext } from '../command.ts';

export const checkCommand: LightCommand = {
  name: 'check',
  positionals: '<history>',
  summary: 'Check whether a recorded history is linearizable, or how its transactions are isolated',
  flags: checkFlags,
  examples: [
    { line: 'harness check runs/latest', explanation: 'check the history of the newest run, with the model that fits its workload' },
    {
      line: 'harness check history.edn --model cas-register --initial 0 --nil-reads any',
      explanation: 'check a history that Jepsen or Knossos recorded',
    },
    {
      line: 'harness check transactions.edn --isolation serializable',
      explanation: 'check whether transactions were serializable',
    },
    {
      line: 'harness check history.jsonl --html violation.html',
      explanation: 'also write a page with a picture that explains the violation',
    },
  ],
  isLight: true,
  run: async (args, context) => {
    const { io, known, workingDirectory } = context;
    if (typeof args['checker'] === 'string') {
      const [{ checkByChecker }, registry] = await Promise.all([import('../check/by-checker.ts'), context.loadRegistry()]);
      return checkByChecker(args['checker'], args, { ...context, registry });
    }
    if (await concernsTransactions(args, context)) return (await import('../check/transactions/index.ts')).checkTransactions(args, context);
    const options = readCheckOptions(args);
    const given = String(args['history']);
    const input = await findHistory(given === standardInput ? given : path.resolve(workingDirectory, given), known.linearizableWorkloads);
    if (!options.modelChosen && input.run?.isCutOff === true && input.run.model === undefined && input.run.workload !== undefined)
      return checkCutOff(path.dirname(input.file), context, options.json);
    if (!options.modelChosen) refuseWithoutModel(input);
    const settings = { ...options.settings, ...(options.modelChosen || input.run?.model === undefined ? {} : { model: input.run.model }) };
    const { format } = options;
    const request = { file: input.file, onlyKnown: input.run !== undefined, settings, ...defined({ format }) };
    const judged = await judge(request, io, options.quiet);
    const done = input.run?.isCutOff === true ? withoutEnd(judged) : judged;
    const report: CheckReport = { file: given, settings, done };
    if (done.result.reason?.kind === 'invalid-history') throw malformed(given, done.problemLine, withoutIndex(done.result.reason.message));
    for (const warning of done.warnings) io.stderr(`note: ${warning}\n`);
    const doubt = done.result.verdict === 'valid' ? input.run?.doubt : undefined;
    if (doubt !== undefined) io.stderr(`note: only the history is valid; the verdict of the whole run was: ${doubt}\n`);
    if (options.htmlFile !== undefined)
      await (await import('../check/page.ts')).writePage(path.resolve(workingDirectory, options.htmlFile), report);
    io.stdout(options.json ? jsonReport(report) : describeReport(withoutLineBreaks(report), io.colour, options.quiet));
    if (options.htmlFile !== undefined && !options.quiet) io.stderr(`picture: ${options.htmlFile}\n`);
    return exitCodeForVerdict(done.result.verdict, { allowUnknown: false });
  },
};

/** Judges a run that never finished, and whose operations fit no model, with the checkers of the run. */
async function checkCutOff(directory: string, { io, loadRegistry }: LightContext, asJson: boolean): Promise<number> {
  const [registry, { judgeCutOff }] = await Promise.all([loadRegistry(), import('../../run/judge/cut-off.ts')]);
  const { report } = await judgeCutOff(directory, registry);
  const { colour, stdout, stderr } = io;
  await runReporters(registry.reporters, [asJson ? 'json' : 'list'], report, { runDirectory: directory, colour, stdout, stderr });
  return report.run.exitCode;
}

/** Names of keys and files can contain line breaks. What follows them would look like a line of ours, such as `✓ VALID`. */
function withoutLineBreaks({ file, done, ...rest }: CheckReport): CheckReport {
  const { summary, abortedReads } = done.result;
  const named = <Call extends { readonly description: string }>(call: Call): Call => ({
    ...call,
    description: escapeLine(call.description),
  });
  const result = {
    ...done.result,
    summary: escapeLine(summary),
    ...defined({ abortedReads: abortedReads?.map(({ read, write }) => ({ read: named(read), write: named(write) })) }),
  };
  return { ...rest, file: escapeLine(file), done: { ...done, result } };
}

/** Removes the index of the operation from the message, because the error already names the line. */
function withoutIndex(message: string): string {
  return message.replace(/^Not a history: at index \d+, /, '').replace(/\.$/, '');
}
