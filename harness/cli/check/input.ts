/**
 * Finds the history for `harness check`, in a history file or the directory of a run. The workload of the run then
 * selects the model.
 */
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import type { ModelName } from '../../../checkers/index.ts';
import { standardInput } from '../../../core/history/text-file.ts';
import { defined } from '../../../core/util/defined.ts';
import { findFile, modelNames } from '../../commands/check/index.ts';
import { UsageError } from '../../config/index.ts';
import { formatOf, runFiles } from '../../runs/index.ts';

export interface CheckInput {
  readonly file: string;
  /**
   * Set if the argument is a run. Then only operations with a key and a function of the model are judged; the others
   * belong to other checkers. `doubt` says why the run was not valid. `isCutOff`: the run was killed, or is still
   * going, so the history may lack its end.
   */
  readonly run?: {
    readonly workload?: string;
    readonly model?: ModelName;
    readonly doubt?: string;
    readonly isCutOff?: true;
  };
}

/** `linearizable`: the workloads that a model can judge. */
export async function findHistory(given: string, linearizable: readonly string[]): Promise<CheckInput> {
  const file = path.join(given, runFiles.history);
  if (given === standardInput || !existsSync(file)) return { file: findFile(given) };
  const finished = existsSync(path.join(given, runFiles.run));
  const workload = await workloadOf(path.join(given, finished ? runFiles.run : runFiles.begun));
  // The history of a run that was killed can be judged without its settings.
  if (workload === undefined) return { file, run: { isCutOff: true } };
  const doubt = await doubtOf(given);
  return {
    file,
    run: {
      workload,
      ...(finished ? {} : { isCutOff: true as const }),
      ...(linearizable.includes(workload) ? { model: 'cas-register' as const } : {}),
      ...defined({ doubt }),
    },
  };
}

/** Throws a `UsageError` if no model can judge the workload of the run. */
export function refuseWithoutModel({ file, run }: CheckInput): void {
  if (run?.workload === undefined || run.model !== undefined) return;
  throw new UsageError({
    code: 'invalid-arguments',
    happened: `${file} can't be checked: no model fits the operations of the workload ${run.workload}`,
    expected: `the history of a workload such as registers, or --model with one of ${modelNames.join(', ')}`,
    advice: `harness report ${path.dirname(file)}, to see what the checkers of the run found`,
  });
}

async function workloadOf(file: string): Promise<string | undefined> {
  if (!existsSync(file)) return undefined;
  try {
    const stored = JSON.parse(await readFile(file, 'utf8')) as { readonly config: { readonly workload: unknown } };
    // A later format may mean something else by the same history.
    formatOf(stored, path.dirname(file));
    const { config } = stored;
    if (typeof config.workload !== 'string') throw new Error('the name of the workload is missing');
    return config.workload;
  } catch (cause) {
    if (cause instanceof UsageError) throw cause;
    throw new UsageError(
      {
        code: 'run-unreadable',
        happened: `${file} cannot be read`,
        expected: 'a file that this version of the harness wrote',
      },
      { cause },
    );
  }
}

async function doubtOf(directory: string): Promise<string | undefined> {
  const text = await readFile(path.join(directory, runFiles.verdict), 'utf8').catch(() => '{}');
  const { verdict, summary } = Object(JSON.parse(text)) as Partial<Readonly<Record<string, unknown>>>;
  return (verdict === 'unknown' || verdict === 'invalid') && typeof summary === 'string' ? summary : undefined;
}
