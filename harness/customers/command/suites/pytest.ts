import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { runFiles } from '../../../runs/index.ts';
import { runToList, type TestRunner } from './runner.ts';

/**
 * No argument chooses exactly one test: a further path adds to the user's, and `-k` matches parts of names. And pytest
 * would search the thousands of files that stores keep in a run, for seconds before each test.
 */
const plugin = `import json, os, pytest

if int(pytest.__version__.split(".")[0]) >= 7:
    def pytest_ignore_collect(collection_path):
        marks = ["${runFiles.trials}", "copy-1"]
        return all(os.path.exists(collection_path / mark) for mark in marks) or None

@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(items):
    if "SEAMPROOF_TEST_LIST" in os.environ:
        with open(os.environ["SEAMPROOF_TEST_LIST"], "w") as file:
            json.dump([item.nodeid for item in items if not item.get_closest_marker("skip")], file)
    else:
        items[:] = [item for item in items if item.nodeid == os.environ["SEAMPROOF_TEST"]]
`;
const pluginName = 'seamproof_choice';

/** Writes the plugin into `folder`, and returns the variable by which Python finds it. */
export function withPytestPlugin(folder: string): { readonly PYTHONPATH: string } {
  mkdirSync(folder, { recursive: true });
  writeFileSync(path.join(folder, `${pluginName}.py`), plugin);
  return { PYTHONPATH: [process.env['PYTHONPATH'], path.resolve(folder)].filter(Boolean).join(path.delimiter) };
}

export const pytest: TestRunner = {
  runs: (argv) => argv.some((word) => /^(?:\S*\/)?(?:pytest|py\.test)$/.test(word)),
  async list(argv, folder, enter = []) {
    const file = path.join(folder, 'tests.json');
    const variables = { PYTEST_PLUGINS: [process.env['PYTEST_PLUGINS'], pluginName].filter(Boolean).join() };
    const lists = {
      argv: [...enter, ...argv, '--collect-only', '-q'],
      variables: { ...variables, ...withPytestPlugin(folder), SEAMPROOF_TEST_LIST: file },
    };
    return ((await runToList(lists, file)) as readonly string[]).map((id) => {
      const [, place = '', title = id] = /^([^[]*)::(.*)$/s.exec(id) ?? [];
      return { title, place, argv, variables: { ...variables, SEAMPROOF_TEST: id } };
    });
  },
};
