/** Finds the history for `harness check`, in a history file or the directory of a run. The workload of the run then selects the model. */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import type { ModelName } from '../../../checkers/index.ts';
import { standardInput } from '../../../core/history/text-file.ts';
import { defined } from '../../../core/util/defined.ts';
import { UsageError } from '../../config/index.ts';
import { runFiles } from '../../run/stored/files.ts';
import { modelNames } from './options.ts';

export interface CheckInput {
  readonly file: string;
  /**
   * Set if the argument is a run. Then only operations with a key and a function of the model are judged; the others belong to other
   * checkers. `doubt` says why the run was not valid. `isCutOff`: the run was killed, or is still going, so the history may lack its end.
   */
  readonly run?: { readonly workload?: string; readonly model?: ModelName; readonly doubt?: string; readonly isCutOff?: true };
}

/**
 * Files with the history in the directory that Jepsen stores for a test, the most exact one first. The last is binary: the reader refuses it and says
 * what to do.
 */
const jepsenFiles = ['history.edn', 'history.edn.gz', 'history.txt', 'jepsen.log', 'test.jepsen'];

/** `linearizable`: the workloads that a model can judge. */
export async function findHistory(given: string, linearizable: readonly string[]): Promise<CheckInput> {
  if (given === standardInput) return { file: given };
  if (!existsSync(given)) {
    throw new UsageError({
      code: 'history-not-found',
      happened: `there is no ${given}`,
      expected: 'a history file, - for standard input, or the directory of a run such as runs/latest',
    });
  }
  if (!statSync(given).isDirectory()) return { file: given };
  const file = path.join(given, runFiles.history);
  if (!existsSync(file)) {
    const stored = jepsenFiles.map((name) => path.join(given, name)).find((one) => existsSync(one));
    if (stored !== undefined) return { file: stored };
    refuseStore(given);
    throw new UsageError({
      code: 'history-not-found',
      happened: `${given} holds no ${runFiles.history}`,
      expected: 'a history file, or the directory of a run such as runs/latest',
    });
  }
  const finished = existsSync(path.join(given, runFiles.run));
  const workload = await workloadOf(path.join(given, finished ? runFiles.run : runFiles.begun));
  // A run that was killed can still be judged, also one of the first release, which didn't write down its workload before the end.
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

const mostNamed = 5;

/** Jepsen stores each test in `store/<name>/<time>`. Each has its own history, so the user has to choose one. */
function refuseStore(directory: string): void {
  const isTest = (one: string): boolean => jepsenFiles.some((name) => existsSync(path.join(one, name)));
  const tests = directoriesIn(directory).flatMap((one) => (isTest(one) ? [one] : directoriesIn(one).filter(isTest)));
  const newestFirst = tests.toSorted((a, b) => path.basename(b).localeCompare(path.basename(a)));
  const [newest] = newestFirst;
  if (newest === undefined) return;
  const names = newestFirst.slice(0, mostNamed).map((one) => path.relative(directory, one));
  const more = tests.length > mostNamed ? ` and ${tests.length - mostNamed} more` : '';
  throw new UsageError({
    code: 'history-not-found',
    happened: `${directory} is a Jepsen store with ${tests.length === 1 ? 'the test' : 'the tests'} ${names.join(', ')}${more}`,
    expected: 'the directory of one test',
    advice: `harness check ${newest}`,
  });
}

/** Leaves out links such as `latest`, which name a test a second time. */
function directoriesIn(directory: string): readonly string[] {
  try {
    const entries = readdirSync(directory, { withFileTypes: true });
    return entries.filter((entry) => entry.isDirectory()).map(({ name }) => path.join(directory, name));
  } catch {
    // The search only improves an error message, so a directory without permission doesn't matter.
    return [];
  }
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
    const { config } = JSON.parse(await readFile(file, 'utf8')) as { readonly config: { readonly workload: unknown } };
    if (typeof config.workload !== 'string') throw new Error('the name of the workload is missing');
    return config.workload;
  } catch (cause) {
    throw new UsageError(
      { code: 'run-unreadable', happened: `${file} cannot be read`, expected: 'a file that this version of the harness wrote' },
      { cause },
    );
  }
}

async function doubtOf(directory: string): Promise<string | undefined> {
  const text = await readFile(path.join(directory, runFiles.verdict), 'utf8').catch(() => '{}');
  const { verdict, summary } = Object(JSON.parse(text)) as Partial<Readonly<Record<string, unknown>>>;
  return (verdict === 'unknown' || verdict === 'invalid') && typeof summary === 'string' ? summary : undefined;
}
