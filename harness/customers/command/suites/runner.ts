/** A test runner that can list its tests, and run one of them. */
import { existsSync, readFileSync } from 'node:fs';
import { stripVTControlCharacters } from 'node:util';

export interface Program {
  readonly argv: readonly string[];
  readonly variables?: Readonly<Record<string, string>>;
  /** What must have run once on each fresh system. */
  readonly setUp?: Program & { readonly name: string };
}

export interface ListedTest extends Program {
  readonly title: string;
  /** Such as its file. It tells two tests with one title apart. */
  readonly place: string;
}

export interface TestRunner {
  runs(argv: readonly string[]): boolean;
  /** `folder` is removed afterwards. `enter`: words before the command that lists. */
  list(argv: readonly string[], folder: string, enter?: readonly string[]): Promise<readonly ListedTest[]>;
}

const listWithinMs = 120_000;

/**
 * Resolves with the JSON in `file`. The tests may read the variables of a journey when they load. Nothing listens yet.
 */
export async function runToList({ argv: [program = '', ...args], variables }: Program, file: string): Promise<unknown> {
  const { execa } = await import('execa');
  const env = { SEAMPROOF_URL: 'http://127.0.0.1:9', SEAMPROOF_ID: 'listing', ...variables };
  const { failed, all, exitCode, shortMessage } = await execa(program, args, {
    env,
    all: true,
    reject: false,
    stdin: 'ignore',
    timeout: listWithinMs,
  });
  // The short message has the whole command, with the harness's own words in it.
  const how = exitCode === undefined ? (shortMessage ?? '') : `it ended with ${exitCode}`;
  if (failed) throw new Error(stripVTControlCharacters(all).trim().split('\n').at(-1) || how);
  // As with a runner in a container.
  if (!existsSync(file)) throw new Error('its variables or files may not reach the runner');
  return JSON.parse(readFileSync(file, 'utf8'));
}
