// Sums up a run of CI: the 20 slowest test files, what was skipped or repeated, each failure once more, and at the end
// one line, `N passed, N failed, N skipped`. It exits with 1 if anything failed.
// Try it: TEST_RESULTS=folder npm test; node scripts/summarize-tests.mjs folder
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';

const [folder = '.'] = process.argv.slice(2);
const read = (name) => readFileSync(path.join(folder, name), 'utf8');
const reports = readdirSync(folder)
  .filter((name) => /^tests-\d+\.json$/.test(name))
  .map((name) => JSON.parse(read(name)));
const files = reports.flatMap((report) => report.files);
const notes = [...new Set(reports.flatMap((report) => report.notes))].sort();

/** One line for each step of `.ci/run`: its exit status and its title. */
const steps = existsSync(path.join(folder, 'steps')) ? read('steps').trimEnd().split('\n') : [];
const failedSteps = steps.filter((line) => !line.startsWith('0 '));

function describeStep(title) {
  const output = existsSync(path.join(folder, `${title}.log`)) ? read(`${title}.log`) : '';
  return [`the step "${title}"`, ...output.split('\n').filter(Boolean).slice(-20)].join('\n');
}

console.log('\nThe slowest test files:');
for (const { name, seconds } of files.toSorted((a, b) => b.seconds - a.seconds).slice(0, 20))
  console.log(`${seconds.toFixed(0).padStart(5)} s  ${name}`);
console.log(
  `\n${notes.filter((line) => line.startsWith('Repeated')).length} runs were repeated because the harness had stalled.`,
);
for (const line of notes) console.log(line);

// People often see only the last lines of a long log.
const failures = [
  ...failedSteps.map((line) => describeStep(line.replace(/^\d+ /, ''))),
  ...files.flatMap(({ name, failures }) => failures.map((failure) => `${name}: ${failure}`)),
  ...(files.length === 0 ? ['no test has run'] : []),
];
for (const failure of failures) console.log(`FAILED ${failure.split('\n').slice(0, 30).join('\n').slice(0, 3000)}`);

const sum = (field) => files.reduce((total, file) => total + file[field], 0);
console.log(
  `${sum('passed') + steps.length - failedSteps.length} passed, ${failures.length} failed, ${sum('skipped')} skipped`,
);
process.exitCode = failures.length === 0 ? 0 : 1;
