/** Checks a history file. `harness check` and `checkFile` of `seamproof/checkers` both run this. */
import type { Checker } from '../../../checkers/index.ts';
import { holdsTransactions } from '../../../core/formats/transactions/recognise.ts';
import { standardInput } from '../../../core/history/text-file.ts';
import { defined } from '../../../core/util/defined.ts';
import { withoutEnd } from './cut-off.ts';
import { findFile } from './find-file.ts';
import { asksForTransactions, type CheckOptions, checkerNamed, settingsOf, transactionTask } from './options.ts';
import type { Caller, Check, CheckRequest, RecordingRun } from './protocol.ts';
import { supervise } from './supervise.ts';
import { userCode } from './user-code.ts';

/** What only the command knows or wants. */
export interface CheckContext {
  /** The file as the user wrote it. */
  readonly name?: string;
  readonly run?: RecordingRun;
  readonly onProgress?: Caller['report'];
  /** Default: a worker thread, which Node.js can start only from built code. */
  readonly runner?: (request: CheckRequest, caller: Caller) => Promise<Check>;
}

/** Rejects with a `UsageError` if an option is wrong, or if the file is no history. */
export async function checkFile(given: string, options: CheckOptions, context: CheckContext = {}): Promise<Check> {
  const { run, onProgress = () => undefined, runner = supervise } = context;
  const settings = settingsOf(options);
  const file = findFile(given);
  const { task, checker } = await taskOf(file, options);
  const name = file === given ? (context.name ?? given) : file;
  const request = {
    file,
    name,
    task,
    settings,
    isMapped: options.map !== undefined,
    ...defined({ format: options.format, run }),
  };
  const check = await runner(request, { ...userCode(request, options.map, checker), report: onProgress });
  return run?.isCutOff === true ? withoutEnd(check) : check;
}

export async function concernsTransactions(file: string, options: CheckOptions): Promise<boolean> {
  // What standard input holds can be read only once.
  return asksForTransactions(options) ?? (file !== standardInput && (await holdsTransactions(file)));
}

async function taskOf(
  file: string,
  options: CheckOptions,
): Promise<{ readonly task: CheckRequest['task']; readonly checker?: Checker }> {
  if (options.checker === undefined)
    return { task: (await concernsTransactions(file, options)) ? transactionTask(options) : { kind: 'model' } };
  const { everyChecker } = await import('../../../checkers/every-checker.ts');
  const checker = typeof options.checker === 'string' ? checkerNamed(options.checker, everyChecker) : options.checker;
  const { name, question } = checker;
  return { task: { kind: 'checker', name, question, isOwn: !everyChecker.includes(checker) }, checker };
}
