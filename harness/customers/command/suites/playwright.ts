import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { projectsVariable } from './playwright-wrapper.ts';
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

/** What the JSON reporter leaves out. */
interface Structure {
  /** Names of projects. */
  readonly setUps: readonly string[];
  readonly teardowns: readonly string[];
  /** The file and the titles of each serial group, with spaces between them. */
  readonly serial: readonly string[];
}

/** No public property says that a group is serial. If this one goes, its tests are found to build on each other. */
const structureReporter = `module.exports = class {
  onBegin(_, { suites }) {
    const named = (key) => [...new Set(suites.flatMap((one) => one.project()[key] ?? []))];
    const serial = (one) => one._parallelMode === 'serial' ? one.titlePath().slice(2).join(' ') : one.suites.flatMap(serial);
    const structure = { setUps: named('dependencies'), teardowns: named('teardown'), serial: suites.flatMap(serial) };
    require('node:fs').writeFileSync(__filename + '.json', JSON.stringify(structure));
  }
};`;

const literal = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');

type Choice = Pick<ListedTest, 'title' | 'place'> & { readonly pattern: string };

function choicesIn(suites: readonly Suite[], structure: Structure, outer: readonly string[] = []): readonly Choice[] {
  const around = [...structure.setUps, ...structure.teardowns];
  return distinct(
    suites.flatMap(({ title: ofSuite, specs = [], suites: inner = [] }) => {
      const place = [...outer, ofSuite].join(' ');
      const own = specs.flatMap(({ title, tests: runs }): Choice[] => {
        const run = runs.find((one) => one.expectedStatus !== 'skipped' && !around.includes(one.projectName));
        if (run === undefined) return [];
        // What `--grep` sees: the project, the file and the titles, each with its tags.
        const parts = [run.projectName, ...outer, ofSuite, title].filter(Boolean);
        return [{ title, place, pattern: `^ *${parts.map((part) => `${literal(part)}(?: @\\S+)*`).join(' +')}$` }];
      });
      const all = distinct([...own, ...choicesIn(inner, structure, [...outer, ofSuite])]);
      if (all.length < 2 || !structure.serial.includes(place)) return all;
      return { title: ofSuite, place: outer.join(' '), pattern: all.map(({ pattern }) => pattern).join('|') };
    }),
  );
}

const distinct = (all: readonly Choice[]): readonly Choice[] =>
  all.filter((one) => one === all.find(({ title, place }) => title === one.title && place === one.place));

/** A test of several projects runs in the first, since the services see the same of each browser. */
export function testsIn(
  suites: readonly Suite[],
  argv: readonly string[],
  structure: Structure = { setUps: [], teardowns: [], serial: [] },
): readonly ListedTest[] {
  const { setUps } = structure;
  const setUp = setUps.length > 0 && {
    argv,
    name: setUps.join(', '),
    variables: { [projectsVariable]: JSON.stringify(setUps) },
  };
  // A retry would be a second customer with the id of the first.
  const alone = ['--workers=1', '--retries=0', '--reporter=line', ...(setUp ? ['--no-deps'] : [])];
  return choicesIn(suites, structure).map(({ pattern, ...test }) => ({
    ...test,
    argv: [...argv, '--grep', `/${pattern}/`, ...alone],
    ...(setUp && { setUp }),
  }));
}

export const playwright: TestRunner = {
  runs: (argv) => argv.some((word, at) => /(?:^|\/)playwright$/.test(word) && argv[at + 1] === 'test'),
  async list(argv, folder, enter = []) {
    const [file, reporter] = [path.join(folder, 'tests.json'), path.join(folder, 'structure.cjs')];
    // Only for an application outside a compose file: accept files of other projects name the single tests.
    const readsStructure = enter.length > 0;
    if (readsStructure) writeFileSync(reporter, structureReporter);
    const words = [...enter, ...argv, '--list', `--reporter=json${readsStructure ? `,${reporter}` : ''}`];
    const { suites = [] } = (await runToList(
      { argv: words, variables: { PLAYWRIGHT_JSON_OUTPUT_NAME: file } },
      file,
    )) as Suite;
    return testsIn(
      suites,
      argv,
      readsStructure ? (JSON.parse(readFileSync(`${reporter}.json`, 'utf8')) as Structure) : undefined,
    );
  },
};
