/** A test runner that can list its tests, and run one of them. */
import { UsageError } from '../../../../../config/index.ts';

export interface Program {
  readonly argv: readonly string[];
  readonly variables?: Readonly<Record<string, string>>;
}

export interface ListedTest extends Program {
  readonly title: string;
  /** Such as its file. It tells two tests with one title apart. */
  readonly place: string;
}

export interface TestRunner {
  runs(argv: readonly string[]): boolean;
  /** `folder`: for files that the tests need as long as the exploration lasts. */
  list(argv: readonly string[], folder: string): Promise<readonly ListedTest[]>;
}

const listWithinMs = 120_000;
const shownLines = 5;

/** The runner may load the tests, which may read the variables of a journey. Nothing listens yet. */
export async function runToList({ argv: [program = '', ...args], variables }: Program): Promise<void> {
  const { execa } = await import('execa');
  const env = { SEAMPROOF_URL: 'http://127.0.0.1:9', SEAMPROOF_ID: 'listing', ...variables };
  const { failed, all, shortMessage } = await execa(program, args, {
    env,
    all: true,
    reject: false,
    stdin: 'ignore',
    timeout: listWithinMs,
  });
  if (!failed) return;
  const lines = (all || shortMessage || '').trim().split('\n').slice(-shownLines);
  throw new UsageError({
    code: 'invalid-arguments',
    happened: `${program} could not list its tests: ${lines.join(' ⏎ ')}`,
    advice: "mend that; or name the tests with --test; or explore the whole suite as one journey, in sh -c '…'",
  });
}
