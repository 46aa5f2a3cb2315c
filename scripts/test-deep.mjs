// Everything that is too slow for each commit, with a new seed each time: all tests with all their random cases, every
// seeded bug, every example of a real system, and the shared cases that `tests/shared-cases.txt` names.
// Try it: npm run test:deep                    all parts
//         TEST_SEED=7 npm run test:deep -- tests checkers/linearizable      one part, with its arguments, from a seed that failed
import { spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';

const root = path.resolve(import.meta.dirname, '..');
const seed = process.env.TEST_SEED ?? String(randomInt(1, 900_000_000));
const env = { ...process.env, TEST_DEEP: '1', TEST_SEED: seed, TESTS_ARE_BUILT: 'yes' };
const succeeds = (program, ...given) => spawnSync(program, given, { cwd: root, env, stdio: 'inherit' }).status === 0;

function sharedCases(...given) {
  const listed = readFileSync(path.join(root, 'tests/shared-cases.txt'), 'utf8').match(/^[^#\s]+/gm) ?? [];
  const names = given.length > 0 ? given : listed;
  const runner = path.resolve(root, process.env.SEAMPROOF_CASES ?? '../shared/cases', 'runs/all.sh');
  if (names.length > 0 && existsSync(runner)) return succeeds('bash', runner, root, ...names);
  console.log(
    names.length === 0
      ? 'No shared case is listed.'
      : 'Skipped the shared cases: put them in ../shared/cases, or set SEAMPROOF_CASES',
  );
  return true;
}

const parts = {
  tests: (...given) => succeeds('npx', 'vitest', 'run', ...given),
  bugs: (...given) => succeeds(process.execPath, 'dist/harness/cli/main.js', 'bugs', ...given),
  examples: (...given) => succeeds('examples/run-all', '--all', '--install', '--seed', seed, ...given),
  cases: sharedCases,
};

const [only, ...given] = process.argv.slice(2);
if (only !== undefined && !Object.hasOwn(parts, only)) {
  console.error(
    `There is no part ${JSON.stringify(only)}. Name one of ${Object.keys(parts).join(', ')}, or none for all.`,
  );
  process.exit(64);
}
console.log(`TEST_SEED=${seed}`);
if (!succeeds(process.execPath, 'scripts/build.mjs')) process.exit(1);
const failed = (only === undefined ? Object.keys(parts) : [only]).filter((part) => !parts[part](...given));
console.log(
  failed.length === 0
    ? `Passed, with TEST_SEED=${seed}.`
    : `FAILED: ${failed.join(', ')}. TEST_SEED=${seed} draws the same cases.`,
);
process.exitCode = failed.length === 0 ? 0 : 1;
