// Everything that is too slow for each commit, with a new seed each time, in the parts of `deep-parts.mjs`.
// Try it: npm run test:deep -- --list              the parts, and what is in them
//         npm run test:deep -- --names             those that can run here, as JSON, for the matrix of a workflow
//         npm run test:deep -- explore stores      some parts; `explore` stands for all that begin with `explore/`
//         TEST_SEED=7 npm run test:deep -- tests checkers/linearizable      some files, from a seed that failed
import { spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { allParts, kinds, root } from './deep-parts.mjs';

/** @param {string} part */
const budgetSecondsOf = (part) => (part === 'explore/cases' ? 40 : 20) * 60;
const { env } = process;
env.TEST_DEEP = '1';
env.TEST_SEED ??= String(randomInt(1, 900_000_000));
// What `install-programs.sh deep` gets from elsewhere than Debian.
env.PATH = `/opt/seamproof-tests/bin${path.delimiter}${env.PATH}`;

const succeeds = ([program, ...given], options = {}) =>
  spawnSync(program, given, { cwd: root, stdio: 'inherit', ...options }).status === 0;

function choose(words) {
  const [first, ...given] = words;
  if (given.length > 0 && Object.hasOwn(kinds, first)) return [{ name: words.join(' '), ...kinds[first](given) }];
  const parts = allParts();
  const isMeantBy = (word, { name, kind }) => (word === 'tests' ? kind === word : `${name}/`.startsWith(`${word}/`));
  const unknown = words.find((word) => !parts.some((part) => isMeantBy(word, part)));
  if (unknown !== undefined) {
    const names = [...new Set(parts.map(({ name }) => name.split('/')[0]))].join(', ');
    console.error(`There is no part ${JSON.stringify(unknown)}. Name some of ${names}, or none for all.`);
    process.exit(64);
  }
  return parts.filter((part) => words.length === 0 || words.some((word) => isMeantBy(word, part)));
}

/** What is still missing afterwards is reported by the part that needs it. */
function installFor(parts) {
  const files = parts.flatMap(({ contents = [] }) => contents);
  if (files.length > 0) succeeds(['scripts/install-programs.sh', 'deep']);
  if (!files.some((file) => file.startsWith('tests/docker'))) return;
  if (!succeeds(['docker', 'version'], { stdio: 'ignore' }))
    process.on('exit', () => succeeds(['scripts/container-engine.sh', 'down']));
  succeeds(['scripts/container-engine.sh', 'up']);
}

/** Reads what `summary-reporter.ts` has left. */
function skippedIn(results) {
  return readdirSync(results).flatMap((name) => {
    const { files, notes } = JSON.parse(readFileSync(path.join(results, name), 'utf8'));
    return [
      ...files.filter(({ skipped }) => skipped > 0).map(({ name, skipped }) => `Skipped ${skipped} in ${name}`),
      ...notes.filter((line) => line.startsWith('Skipped')),
    ];
  });
}

function run({ name, command, skipped }) {
  if (command === undefined) return { name, outcome: 'skipped', seconds: 0, skipped };
  console.log(`\n=== ${name}`);
  const results = mkdtempSync(path.join(tmpdir(), 'seamproof-results-'));
  const began = performance.now();
  const passed = succeeds(command, { env: { ...env, TEST_RESULTS: results, TESTS_ARE_BUILT: 'yes' } });
  const result = { name, seconds: Math.round((performance.now() - began) / 1000), skipped: skippedIn(results) };
  rmSync(results, { recursive: true });
  if (!passed) return { ...result, outcome: 'FAILED' };
  return { ...result, outcome: result.skipped.length > 0 ? 'skipped' : 'passed' };
}

function summarize(results) {
  console.log();
  for (const line of new Set(results.flatMap(({ skipped }) => skipped))) console.log(line);
  for (const { name, outcome, seconds } of results) {
    const budgetSeconds = budgetSecondsOf(name);
    const remark = seconds > budgetSeconds ? `, over its budget of ${budgetSeconds} s` : '';
    console.log(`${outcome.padEnd(7)} ${String(seconds).padStart(5)} s  ${name}${remark}`);
  }
  const namesOf = (some) => some.map(({ name }) => name).join(', ');
  const failed = results.filter(({ outcome }) => outcome === 'FAILED');
  const incomplete = results.filter(({ skipped }) => skipped.length > 0);
  const defects = [
    ...(failed.length === 0 ? [] : [`FAILED: ${namesOf(failed)}.`]),
    ...(incomplete.length === 0 ? [] : [`Tests were skipped in: ${namesOf(incomplete)}.`]),
  ];
  console.log(`${defects.join(' ') || 'Passed.'} TEST_SEED=${env.TEST_SEED} draws the same cases.`);
  process.exitCode = failed.length === 0 ? 0 : 1;
}

const words = process.argv.slice(2);
if (words[0] === '--list') {
  for (const { name, contents = [] } of choose(words.slice(1))) console.log(`${name}: ${contents.join(' ')}`);
} else if (words[0] === '--names') {
  console.log(JSON.stringify(allParts().flatMap(({ name, command }) => (command === undefined ? [] : name))));
} else {
  const parts = choose(words);
  console.log(`TEST_SEED=${env.TEST_SEED}`);
  if (env.TESTS_ARE_BUILT !== 'yes' && !succeeds([process.execPath, 'scripts/build.mjs'])) process.exit(1);
  installFor(parts);
  summarize(parts.map(run));
}
