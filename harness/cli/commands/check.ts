/**
 * `harness check` judges a recorded history from its file alone, also those of other tools: see
 * docs/guides/check-history.md.
 */
import path from 'node:path';
import { standardInput } from '../../../core/history/text-file.ts';
import { defined } from '../../../core/util/defined.ts';
import { escapeLine, runReporters } from '../../../reports/index.ts';
import { type Check, type CheckOptions, checkFile, concernsTransactions } from '../../commands/check/index.ts';
import { exitCodeForVerdict, UsageError } from '../../config/index.ts';
import { type CheckInput, findHistory, refuseWithoutModel } from '../check/input.ts';
import { jsonReport } from '../check/json.ts';
import { type CheckFlags, checkFlags, readCheckOptions } from '../check/options.ts';
import { startProgress } from '../check/progress.ts';
import { type CheckReport, describeReport } from '../check/words.ts';
import type { Arguments, LightCommand, LightContext } from '../command.ts';

export const checkCommand: LightCommand = {
  name: 'check',
  positionals: '<history>',
  summary: 'Check whether a recorded history is linearizable, or how its transactions are isolated',
  flags: checkFlags,
  examples: [
    {
      line: 'harness check runs/latest',
      explanation: 'check the history of the newest run, with the model that fits its workload',
    },
    {
      line: 'harness check history.edn --model cas-register --initial 0 --nil-reads any',
      explanation: 'check a history that Jepsen or Knossos recorded',
    },
    {
      line: 'harness check transactions.edn --isolation serializable',
      explanation: 'check whether transactions were serializable',
    },
    {
      line: 'harness check calls.csv --map calls.ts --model register',
      explanation: 'check a file in a format of your own',
    },
    {
      line: 'harness check history.jsonl --html violation.html',
      explanation: 'also write a page with a picture that explains the violation',
    },
  ],
  isLight: true,
  run: async (args, context) => {
    const { io, known, workingDirectory } = context;
    const flags = readCheckOptions(args);
    const given = String(args['history']);
    const resolved = given === standardInput ? given : path.resolve(workingDirectory, given);
    const input = await findHistory(resolved, known.linearizableWorkloads);
    const { file, run } = input;
    const { model, checker } = flags.options;
    const noteIgnored = (names: readonly string[], reason: string): void => {
      for (const name of names) if (args[name] !== undefined) io.stderr(`note: --${name} has no effect: ${reason}\n`);
    };
    if (run !== undefined && flags.mapFile !== undefined)
      throw new UsageError({
        code: 'conflicting-settings',
        happened: `--map was given for the run ${given}`,
        expected: 'a history file',
      });
    if (run !== undefined && (model ?? checker) === undefined && !(await concernsTransactions(file, flags.options))) {
      if (run.isCutOff === true && run.model === undefined && run.workload !== undefined) {
        noteIgnored(allFlagsExcept('json'), 'a run that was cut off is judged by its own checkers');
        return checkCutOff(path.dirname(file), context, flags.json);
      }
      refuseWithoutModel(input);
    }
    const judgesWholeRun = typeof checker === 'string' && run !== undefined && run.isCutOff !== true;
    if (checker === undefined) noteIgnored(['use'], 'there is no --checker');
    else noteIgnored(['workers'], 'a checker has one thread');
    if (judgesWholeRun)
      noteIgnored(['format', 'order', 'partition', 'nil-reads'], 'the files of a run need no interpretation');
    const check = judgesWholeRun
      ? await (await import('../check/by-checker.ts')).checkRun(checker, file, flags.settings, args, context)
      : await checkWithProgress(
          input,
          file === resolved ? given : file,
          await withUserCode(flags, args, context),
          flags,
          io,
        );
    // The description of transactions has its notes in it.
    if (check.kind !== 'transactions') for (const note of check.notes) io.stderr(`note: ${note}\n`);
    if (check.kind === 'model' && check.result.verdict === 'valid' && run?.doubt !== undefined)
      io.stderr(`note: only the history is valid; the verdict of the whole run was: ${run.doubt}\n`);
    await print(given, check, flags, context);
    return exitCodeForVerdict(check.result.verdict, { allowUnknown: false });
  },
};

function allFlagsExcept(used: string): readonly string[] {
  return checkFlags.map(({ name }) => name).filter((name) => name !== used);
}

async function withUserCode(
  { options, mapFile }: CheckFlags,
  args: Arguments,
  context: LightContext,
): Promise<CheckOptions> {
  const { checker: name } = options;
  const checker =
    typeof name === 'string' ? await (await import('../check/by-checker.ts')).findChecker(name, args, context) : name;
  if (mapFile === undefined) return { ...options, checker };
  const { loadMap } = await import('../check/load-map.ts');
  return { ...options, checker, map: await loadMap(path.resolve(context.workingDirectory, mapFile)) };
}

async function checkWithProgress(
  { file, run }: CheckInput,
  name: string,
  options: CheckOptions,
  { quiet, settings }: CheckFlags,
  io: LightContext['io'],
): Promise<Check> {
  const progress = startProgress(io, { quiet, timeLimitMs: settings.timeMs });
  try {
    return await checkFile(file, options, {
      name,
      ...defined({ run }),
      onProgress: (step) => {
        if (step.kind === 'reading') progress.reading(step.characters);
        else if (step.kind === 'checking') progress.checking(step.operations);
        else progress.explaining();
      },
    });
  } finally {
    progress.stop();
  }
}

async function print(
  file: string,
  check: Check,
  flags: CheckFlags,
  { io, workingDirectory }: LightContext,
): Promise<void> {
  const { settings, json, quiet, htmlFile } = flags;
  const { colour } = io;
  if (check.kind === 'checker')
    return io.stdout((await import('../check/by-checker.ts')).describeByChecker(file, check, flags, colour));
  const page = htmlFile === undefined ? undefined : path.resolve(workingDirectory, htmlFile);
  if (check.kind === 'model') {
    const report: CheckReport = { file, settings, done: check };
    if (page !== undefined) await (await import('../check/page.ts')).writePage(page, report);
    io.stdout(json ? jsonReport(report) : describeReport(withoutLineBreaks(report), colour, quiet));
  } else {
    const { describeIsolation, describeUnread, jsonOf } = await import('../check/transaction-words.ts');
    if (check.kind === 'stopped') return io.stdout(describeUnread(file, check.result.summary, { colour, json }));
    if (page !== undefined) await (await import('../check/page.ts')).writeTransactionPage(page, file, check);
    io.stdout(json ? jsonOf(file, check) : describeIsolation(file, check, colour, quiet));
  }
  if (htmlFile !== undefined && !quiet) io.stderr(`picture: ${htmlFile}\n`);
}

/** Judges a run that never finished, and whose operations fit no model, with the checkers of the run. */
async function checkCutOff(directory: string, { io, loadRegistry }: LightContext, asJson: boolean): Promise<number> {
  const [registry, { judgeCutOff }] = await Promise.all([loadRegistry(), import('../../runs/judge/cut-off.ts')]);
  const { report } = await judgeCutOff(directory, registry);
  const { colour, stdout, stderr } = io;
  await runReporters(registry.reporters, [asJson ? 'json' : 'list'], report, {
    runDirectory: directory,
    colour,
    stdout,
    stderr,
  });
  return report.run.exitCode;
}

/**
 * Names of keys and files can contain line breaks. What follows them would look like a line of ours, such as `✓ VALID`.
 */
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
