import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';
import { deep } from './tests/test-support/cases.ts';
import { SlowestFirst } from './tests/test-support/slowest-first.ts';
import { SummaryReporter } from './tests/test-support/summary-reporter.ts';

// With it, each of some thousand processes takes a tenth of a second longer to start. Only deep tests download
// anything.
if (!deep) delete process.env['NODE_EXTRA_CA_CERTS'];

const never = ['node_modules/**', '**/installed/**', 'dist/**', 'runs/**', ...(deep ? [] : ['**/*.deep.test.ts'])];
const built = ['tests/test-support/build-once.ts'];
const browser = ['reports/**/browser.test.ts'];
/** They compare the manual, the help and the import rules with the code. */
const repository = ['tests/without-nodes/{boundaries,docs,docs-types,saved-output}.test.ts'];
/** They take a quarter of the time of all unit tests, so CI runs them while other steps only wait. */
const simulations = ['harness/trials/live/{timers*,periodic,under-load,time-under-load,*-shops}.test.ts'];
/** It lies beside its code, but starts nodes and waits for them, as the files of `tests/` do. */
const wholeRuns = 'harness/commands/test/under-load.test.ts';

/**
 * Real runs, by how many can share two cores. The projects run one after the other. A file that no list names is a
 * `light-run`.
 */
const runs = {
  /** The real runs of `npm test`. Each has a core to itself, because that may be a slow one. */
  'first-run': { maxWorkers: '100%', include: ['tests/{paused-leader,your-pipeline}.test.ts'] },
  /** The reference pipeline, whose ten nodes keep a core busy, and a whole plan, whose storms need a steady load. */
  'reference-run': { maxWorkers: 1, include: ['tests/{docker.deep,retry-storm,seeded-bugs,ssh,whole-plan}.test.ts'] },
  /** Containers and pods. One at a time, because the tests look for containers that any run has left. */
  'driver-run': { maxWorkers: 1, include: ['tests/{docker-*,kubernetes*}.test.ts'] },
  /** The explorer's cases mostly wait for their horizons. Those under load are `light-run`s. */
  'case-run': {
    maxWorkers: 3 * availableParallelism(),
    include: ['tests/explore-cases/!(customers|storms|takeover*|under-load).deep.test.ts'],
  },
};

/**
 * Runs with a few nodes and little load. They mostly wait, but each takes some seconds of CPU to start and to report.
 */
const light = {
  maxWorkers: 3,
  include: ['tests/*.test.ts', 'tests/{explore-cases,protocols}/**/*.test.ts', wholeRuns],
  exclude: [...never, ...Object.values(runs).flatMap(({ include }) => include)],
};

const inSharedProcesses = {
  // All files share processes, because starting one for each of several hundred files would take longer than the
  // tests. So each test must undo its changes to global state.
  isolate: false,
  // Most code is hot for only a second, and no core is idle. With its defaults, V8 spends a third of the CPU time
  // in the threads that optimise code and collect garbage.
  execArgv: ['--no-turbo-inlining', '--single-threaded-gc', '--max-semi-space-size=64'],
  setupFiles: ['tests/test-support/seed-properties.ts', 'tests/test-support/end-async-tracking.ts'],
};

export default defineConfig({
  test: {
    // These limits only end tests that hang. They are long, so that no test fails because the machine is slow.
    testTimeout: deep ? 900_000 : 180_000,
    hookTimeout: 180_000,
    expect: { poll: { timeout: 60_000 } },
    // Vitest would leave one CPU free, which is half of a small machine.
    maxWorkers: '100%',
    sequence: { sequencer: SlowestFirst },
    reporters: ['default', new SummaryReporter()],
    // Each start of Vitest would compile a thousand files again.
    fsModuleCache: true,
    projects: [
      {
        name: 'unit',
        include: ['**/*.test.ts'],
        exclude: [...never, 'tests/*.ts', 'tests/!(manual|scoreboard)/**', wholeRuns, ...browser, ...simulations],
        ...inSharedProcesses,
      },
      { name: 'simulation', include: simulations, exclude: never, ...inSharedProcesses },
      { name: 'browser', include: browser },
      { name: 'repository', include: repository, globalSetup: built },
      {
        name: 'without-nodes',
        include: ['tests/without-nodes/*.test.ts'],
        exclude: [...never, ...repository],
        globalSetup: built,
      },
      ...Object.entries({ ...runs, 'light-run': light }).map(([name, project], index) => ({
        name,
        exclude: never,
        ...project,
        globalSetup: built,
        sequence: { groupOrder: index + 1 },
        testTimeout: 300_000,
      })),
    ].map((test) => ({ extends: true as const, test })),
  },
});
