import { defineConfig } from 'vitest/config';

const never = ['node_modules/**', 'dist/**', 'runs/**', ...(process.env['TEST_DEEP'] === '1' ? [] : ['**/*.deep.test.ts'])];

const built = ['tests/test-support/build-once.ts'];

/** Projects of tests that stand beside the code they test, need no build, and take longer than unit tests. */
const long = {
  /** The checkers of isolation and linearizability, and explanations, against brute force, on tens of thousands of random histories. */
  oracle: [
    'checkers/isolation/oracle.test.ts',
    'checkers/linearizable/{oracle,explanations}.test.ts',
    'harness/check/random-files.test.ts',
  ],
  /** Many nodes in one process, on virtual time, with faults in the network, the disks, the clocks and the processes. */
  simulated: [
    'target-pipeline/*.test.ts',
    'target-pipeline/bugs/*.test.ts',
    'target-pipeline/coordination/elector.test.ts',
    'target-pipeline/store/registers.test.ts',
  ],
  /** Reports in a real browser. */
  browser: ['reports/**/browser.test.ts'],
};

/**
 * Runs with a few nodes and little load, which mostly wait. Only one of these files may use containers, because such tests look for containers
 * that any run has left.
 */
const light = [
  'tests/{any-program,docker-attach,grpc,own-client,own-networks,redis-requests,ssh-known-hosts,users-text,workloads}.test.ts',
  'tests/postgresql*.test.ts',
];

/**
 * `unit` and the projects in `long` need no build. `without-nodes` runs the built command, but starts no nodes, so it can run at the same time.
 * `whole-run` starts real nodes, one file at a time, and `light-run` two at a time.
 */
export default defineConfig({
  test: {
    // These limits only end tests that hang. They are long, so that no test fails because the machine is slow.
    testTimeout: 180_000,
    hookTimeout: 180_000,
    expect: { poll: { timeout: 60_000 } },
    // Vitest would leave one processor free, which is half of a small machine.
    maxWorkers: '100%',
    projects: [
      {
        extends: true,
        test: {
          name: 'unit',
          include: ['**/*.test.ts'],
          exclude: [...never, 'tests/**', ...Object.values(long).flat()],
          // All files share processes, because starting one for each of several hundred files would take longer than the tests. So each test must
          // undo its changes to global state.
          isolate: false,
          setupFiles: ['tests/test-support/seed-properties.ts'],
          sequence: { groupOrder: 0 },
        },
      },
      ...Object.entries(long).map(([name, include]) => ({ extends: true as const, test: { name, include, sequence: { groupOrder: 0 } } })),
      {
        extends: true,
        test: { name: 'without-nodes', include: ['tests/without-nodes/*.test.ts'], globalSetup: built, sequence: { groupOrder: 0 } },
      },
      {
        extends: true,
        test: {
          name: 'whole-run',
          include: ['tests/*.test.ts'],
          exclude: [...never, ...light],
          globalSetup: built,
          fileParallelism: false,
          // After the others: a run must not compete with them for the processor.
          sequence: { groupOrder: 1 },
          testTimeout: 300_000,
        },
      },
      {
        extends: true,
        test: { name: 'light-run', include: light, globalSetup: built, maxWorkers: 2, sequence: { groupOrder: 2 }, testTimeout: 300_000 },
      },
    ],
  },
});
