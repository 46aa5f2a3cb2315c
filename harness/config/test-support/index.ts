/**
 * Helpers for tests. Their catalogue has its own names, so that tests don't depend on the names that the project ships.
 */
import type { Catalogue } from '../catalogue.ts';
import { pipelineSettings } from '../pipeline-settings.ts';
import { type ResolveOptions, resolveConfig } from '../resolve.ts';
import type { ResolvedConfig } from '../resolved.ts';
import { UsageError, type UsageProblem } from '../usage-error.ts';

const named = (...names: readonly string[]) => names.map((name) => ({ name, description: `About ${name}.` }));

export const testCatalogue: Catalogue = {
  targets: [{ name: 'reference', description: 'About reference.', settings: pipelineSettings }],
  workloads: named('orders', 'registers'),
  nemeses: [
    {
      name: 'pause-leader',
      description: 'Pauses.',
      provenBy: 'Process state.',
      options: {
        holdMs: { default: 8_000, description: 'How long.' },
        times: { default: 1, description: 'How often.' },
        timesMs: { default: 5, description: 'Another option, with a name that differs by the unit alone.' },
        strict: { default: false, description: 'Whether.' },
        role: { default: 'leader', description: 'Whom.' },
      },
    },
    { name: 'none', description: 'Nothing.', provenBy: 'Nothing to prove.', options: {} },
  ],
  checkers: named('fencing', 'saga'),
  bugs: [
    {
      name: 'fence-one-replica-skips',
      description: 'Skips.',
      nemesis: 'pause-leader',
      workload: 'orders',
      caughtBy: 'fencing',
    },
  ],
  drivers: named('local', 'docker', 'ssh', 'kubernetes'),
  reporters: named('list', 'json', 'junit', 'html'),
};

const noFiles = (file: string): never => {
  throw new Error(`no such file: ${file}`);
};

export const testSeed = 1_234;

function noSchedule(file: string): never {
  throw new Error(`this test should not read a schedule, but it read ${file}`);
}

export function resolveForTest(sources: Partial<ResolveOptions> = {}): ResolvedConfig {
  return resolveConfig({
    flags: {},
    environment: {},
    catalogue: testCatalogue,
    drawSeed: () => testSeed,
    readSchedule: noSchedule,
    readText: noFiles,
    ...sources,
  });
}

/** Returns the problem in the `UsageError` that the call throws. Fails the test if the call throws none. */
export function problemOf(call: () => unknown): UsageProblem {
  try {
    call();
  } catch (error) {
    if (error instanceof UsageError) return error.problem;
    throw error;
  }
  throw new Error('expected a UsageError, but the call succeeded');
}
