// The parts of `npm run test:deep`. Each should take at most 20 minutes on two cores: split one that has grown longer.
// Try it: npm run test:deep -- --list
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';

export const root = path.resolve(import.meta.dirname, '..');
const vitest = [process.execPath, 'node_modules/vitest/vitest.mjs'];

/** A test file belongs to the first part whose pattern matches its path. The last pattern matches all. */
const patterns = {
  'under-load': /explore-cases\/(customers|storms|takeover|under-load)/,
  'explore/cases': /explore-cases\//,
  'explore/tickets': /explore-tickets/,
  'explore/races': /explore-(races|everyday)/,
  'explore/protocols': /explore-(mail|grpc|graphql)/,
  'explore/harm': /explore-(files|objects|provider|read-back)/,
  'explore/kinds': /tests\/explore-(kinds|stripe)/,
  'explore/broken-shops': /trials\/live\/(broken|renamed|split)-shops/,
  'explore/timers': /trials\/live\/timers/,
  'explore/simulations': /^(harness\/(rulings|plan|customers|learn|trials|commands\/explore)|checkers\/effects)\//,
  'explore/command': /^tests\/explore(-lanes|-packed|-pasted)?\./,
  'explore/tests': /explore/,
  stores: /^tests\/(stores|postgresql|redis|etcd|database)/,
  protocols: /^tests\/(protocols\/|grpc)/,
  package: /^tests\/(package|packed|without-nodes\/workflows)/,
  released: /^tests\/released/,
  'drivers/compose': /^tests\/docker-(compose|stand-ins)/,
  'drivers/docker': /^tests\/docker/,
  'drivers/ssh': /^tests\/ssh/,
  kubernetes: /^tests\/kubernetes/,
  reference: /^tests\/(paused-leader|retry-storm|seeded-bugs)/,
  runs: /^tests\/(?!without-nodes\/)/,
  'checkers/linearizable': /^checkers\/linearizable\//,
  'checkers/others': /^checkers\//,
  units: /^/,
};

/** `harness bugs` makes about 120 runs, of a minute each. */
const bugShards = 10;
/** How many shared cases make a part. */
const casesInPart = 13;

const sharedCases = path.resolve(root, process.env.SEAMPROOF_CASES ?? '../shared/cases');

function casesOf(names) {
  const runner = path.join(sharedCases, 'runs/all.sh');
  return existsSync(runner)
    ? { command: ['bash', runner, root, ...names] }
    : { skipped: ['Skipped the shared cases: put them in ../shared/cases, or set SEAMPROOF_CASES'] };
}

/** For each kind of part: what runs the tests, bugs, examples or cases that `given` names. */
export const kinds = {
  tests: (given) => ({ command: [...vitest, 'run', ...given] }),
  bugs: (given) => ({ command: [process.execPath, 'dist/harness/cli/main.js', 'bugs', ...given] }),
  examples: (given) => ({
    command: ['examples/run-all', '--all', '--install', '--seed', process.env.TEST_SEED, ...given],
  }),
  cases: casesOf,
};

const part = (name, kind, contents) => ({ name, kind, contents, ...kinds[kind](contents) });

function testParts() {
  const listed = execFileSync(vitest[0], [vitest[1], 'list', '--filesOnly', '--json'], { cwd: root, encoding: 'utf8' });
  const files = JSON.parse(listed).map(({ file }) => path.relative(root, file));
  const ownerOf = (file) => Object.keys(patterns).find((name) => patterns[name].test(file));
  return Object.keys(patterns).map((name) => {
    const own = files.filter((file) => ownerOf(file) === name).sort();
    // Vitest would run all files.
    if (own.length === 0) throw new Error(`No test file belongs to the part ${name}. Correct its pattern.`);
    return part(name, 'tests', own);
  });
}

function caseParts() {
  const listed = readFileSync(path.join(root, 'tests/shared-cases.txt'), 'utf8');
  const names = listed.match(/(?<=^runs\/)\S+/gm) ?? [];
  return Array.from({ length: Math.ceil(names.length / casesInPart) }, (_, index) => {
    const own = names.slice(index * casesInPart, (index + 1) * casesInPart);
    return part(`cases/${index + 1}`, 'cases', own);
  });
}

function exampleParts(name) {
  const file = path.join(root, 'examples', name, 'setups.json');
  if (!existsSync(file)) return [];
  const { isSlow, setups } = JSON.parse(readFileSync(file, 'utf8'));
  const names = isSlow ? new Set(setups.map(({ target }) => `${name}/${target}`)) : [name];
  return [...names].map((one) => part(`examples/${one}`, 'examples', [one]));
}

/** In the order in which they run. */
export function allParts() {
  return [
    ...testParts(),
    ...Array.from({ length: bugShards }, (_, index) =>
      part(`bugs/${index + 1}`, 'bugs', ['--shard', `${index + 1}/${bugShards}`, '--seed', process.env.TEST_SEED]),
    ),
    ...readdirSync(path.join(root, 'examples')).flatMap(exampleParts),
    ...caseParts(),
  ];
}
