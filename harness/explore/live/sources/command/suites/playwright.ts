import path from 'node:path';
import { type ListedTest, runToList, type TestRunner } from './runner.ts';

/** As its JSON reporter writes them. */
interface Suite {
  readonly title: string;
  readonly suites?: readonly Suite[];
  readonly specs?: readonly {
    readonly title: string;
    readonly tests: readonly { readonly projectName: string; readonly expectedStatus: string }[];
  }[];
}

const literal = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');

/** A test of several projects runs in the first, since the services see the same of each browser. */
export function testsIn(
  suites: readonly Suite[],
  argv: readonly string[],
  outer: readonly string[] = [],
): readonly ListedTest[] {
  const tests = suites.flatMap(({ title: ofSuite, specs = [], suites: inner = [] }) => {
    const own = specs.flatMap(({ title, tests: runs }): ListedTest[] => {
      const run = runs.find(({ expectedStatus }) => expectedStatus !== 'skipped');
      if (run === undefined) return [];
      // What `--grep` sees: the project, the file and the titles, each with its tags.
      const parts = [run.projectName, ...outer, ofSuite, title].filter(Boolean);
      const pattern = `^ *${parts.map((part) => `${literal(part)}(?: @\\S+)*`).join(' +')}$`;
      // A retry would be a second customer with the id of the first.
      const alone = ['--grep', `/${pattern}/`, '--workers=1', '--retries=0', '--reporter=line'];
      return [{ title, place: [...outer, ofSuite].join(' '), argv: [...argv, ...alone] }];
    });
    return [...own, ...testsIn(inner, argv, [...outer, ofSuite])];
  });
  return tests.filter(
    (one, at) => tests.findIndex(({ title, place }) => title === one.title && place === one.place) === at,
  );
}

export const playwright: TestRunner = {
  runs: (argv) => argv.some((word, at) => /(?:^|\/)playwright$/.test(word) && argv[at + 1] === 'test'),
  async list(argv, folder) {
    const file = path.join(folder, 'tests.json');
    const lists = { argv: [...argv, '--list', '--reporter=json'], variables: { PLAYWRIGHT_JSON_OUTPUT_NAME: file } };
    return testsIn(((await runToList(lists, file)) as Suite).suites ?? [], argv);
  },
};
