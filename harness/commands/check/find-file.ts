/** Finds the history file that a path names. */
import { existsSync, readdirSync, statSync } from 'node:fs';
import path from 'node:path';
import { standardInput } from '../../../core/history/text-file.ts';
import { UsageError } from '../../config/index.ts';

/**
 * Files with the history in the directory that Jepsen stores for a test, the most exact one first. The last is binary:
 * the reader refuses it and says what to do.
 */
const jepsenFiles = ['history.edn', 'history.edn.gz', 'history.txt', 'jepsen.log', 'test.jepsen'];

/** `given`: a file, standard input, or the directory of a Jepsen test. */
export function findFile(given: string): string {
  if (given === standardInput) return given;
  const notFound = (happened: string, expected: string): UsageError =>
    new UsageError({ code: 'history-not-found', happened, expected });
  if (!existsSync(given))
    throw notFound(
      `there is no ${given}`,
      'a history file, - for standard input, or the directory of a run such as runs/latest',
    );
  if (!statSync(given).isDirectory()) return given;
  // The command finds the history of a run itself, because the workload and the other evidence of the run count too.
  if (existsSync(path.join(given, 'history.jsonl')))
    throw notFound(`${given} is a run`, `a history file, or the command harness check ${given}`);
  const stored = jepsenFiles.map((name) => path.join(given, name)).find((one) => existsSync(one));
  if (stored !== undefined) return stored;
  refuseStore(given);
  throw notFound(`${given} holds no history.jsonl`, 'a history file, or the directory of a run such as runs/latest');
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
