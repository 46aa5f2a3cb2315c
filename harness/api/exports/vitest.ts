/** `seamproof/vitest`: Vitest's own `test`, with a started system. Released names must not change. */

import path from 'node:path';
import { test as base, type TestAPI, type TestContext, vi } from 'vitest';
import type { Journey } from '../../workloads/journeys/definition.ts';
import { type Connection, connect } from '../caller/connection.ts';
import { explore } from '../caller/index.ts';
import { throwIfWrong } from '../caller/problem.ts';
import { settingsToStart } from '../caller/settings.ts';
import type { ExploreOptions, StartOptions, SystemUnderTest } from '../caller/types.ts';

/** The settings of the system that the tests of one file share. */
export interface VitestOptions extends StartOptions {
  /** For the tests and hooks of this file that have none of their own, in milliseconds. Default: three minutes. */
  readonly timeout?: number;
}

/** Vitest's `test`, with the fixture `system` and with `test.explore`. */
export type SeamproofTest<Target> = TestAPI<{ system: SystemUnderTest<Target> }> & {
  /** A test that explores a command, or a journey that the target's file exports, on a system of its own. */
  explore(journey: Journey | string | readonly string[], options?: Omit<ExploreOptions, 'target' | 'command'>): void;
};

interface Fixtures<Target> {
  /** Starts the system when it is first called. */
  seamproofSystem: (file: string) => Promise<Connection>;
  system: SystemUnderTest<Target>;
}

/** The system starts once for a file, when a test first uses it. See docs/guides/journeys.md. */
export function seamproof<Target = unknown>(
  target: string | URL,
  { timeout = 180_000, ...options }: VitestOptions = {},
): SeamproofTest<Target> {
  const settings = settingsToStart('seamproof', target, options);
  // Vitest's 5 s would be over before a database has started, or a failed check has had its horizon.
  vi.setConfig({ testTimeout: timeout, hookTimeout: timeout });
  let lastTurn = Promise.resolve();
  const test = base.extend<Fixtures<Target>>({
    seamproofSystem: [
      // Vitest demands a pattern here, and reads the names in it.
      async ({ task: _task }, use) => {
        let started: Promise<Connection> | undefined;
        // A forked worker outlives a runner that is killed, for as long as it has a child.
        const stopAlone = (): void =>
          void started?.then(({ close }) => close()).finally(() => process.kill(process.pid));
        process.once('disconnect', stopAlone);
        await use((file) => {
          started ??= connect(settings, `npx vitest run ${path.relative('.', file)}`);
          return started;
        });
        process.off('disconnect', stopAlone);
        await (await started?.catch(() => undefined))?.stop();
      },
      { scope: 'file' },
    ],
    system: async ({ seamproofSystem, task, signal, annotate }, use) => {
      // Faults of two tests would hit each other's requests.
      const [earlier, turn] = [lastTurn, Promise.withResolvers<void>()];
      lastTurn = turn.promise;
      try {
        await earlier;
        const { harness, systemFor } = await seamproofSystem(task.file.filepath);
        // After a time-out, Vitest would never end this fixture.
        signal.throwIfAborted();
        let isOver = false;
        await use(systemFor(() => isOver));
        isOver = true;
        const [error] = task.result?.state === 'fail' ? (task.result.errors?.slice(-1) ?? []) : [];
        const failure = error && { message: error.message, isCutOff: signal.aborted };
        const { report, problem } = await harness('endTest', failure);
        if (report !== undefined) await attach(report, { task, annotate });
        throwIfWrong({ problem });
      } finally {
        turn.resolve();
      }
    },
  });
  const exploring: SeamproofTest<Target>['explore'] = (journey, more = {}) => {
    const name = typeof journey === 'string' ? journey : 'name' in journey ? journey.name : undefined;
    const patterns = [more.only ?? ''].flat();
    const only = patterns.map((pattern) => (pattern.startsWith(`${name}:`) ? pattern : `${name}: *${pattern}`));
    const what = name === undefined ? { command: journey as readonly string[] } : { only };
    // Its length is limited by its trials, or by its budget.
    base(`explores ${patterns.join(', ') || (name ?? what.command?.join(' '))}`, { timeout: 0 }, async (context) => {
      const { verdict, summary, exitCode, runDirectory } = await explore({ ...settings, ...more, ...what });
      if (exitCode === 0) return;
      await attach(path.join(runDirectory, 'report.html'), context);
      throwIfWrong({ problem: { verdict: verdict === 'invalid' ? verdict : 'unknown', text: summary } });
    });
  };
  return Object.assign(test, { explore: exploring }) as unknown as SeamproofTest<Target>;
}

/** Vitest takes annotations only from a test that runs, but only a test that has ended knows that it has failed. */
function attach(
  report: string,
  { task: { result }, annotate }: Pick<TestContext, 'task' | 'annotate'>,
): Promise<unknown> {
  const state = result?.state;
  Object.assign(result ?? {}, { state: 'run' });
  try {
    return annotate(`Report: ${path.relative('.', report)}`, { path: report, contentType: 'text/html' });
  } finally {
    Object.assign(result ?? {}, { state });
  }
}
