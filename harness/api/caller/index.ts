/** The harness as functions, for any test runner. Every target imports this file, so it loads the rest when asked. */

import path from 'node:path';
import { flagOf } from '../../config/index.ts';
import type { Harness } from './launch.ts';
import type { Elsewhere, RunReport } from './messages.ts';
import { throwIfWrong } from './problem.ts';
import { settingsOf, settingsToStart } from './settings.ts';
import { type ExploreOptions, ofSystem, type RunOptions, type StartOptions, type System } from './types.ts';

/** Starts a target, and resolves once it is ready and set up. A relative path begins at the working directory. */
export async function start<Target = unknown>(
  target: string | URL,
  options: StartOptions = {},
): Promise<System<Target>> {
  const settings = settingsToStart('start', target, options);
  const { connect } = await import('./connection.ts');
  const { harness, systemFor, stop } = await connect(settings, `node ${path.relative('.', process.argv[1] ?? '')}`);
  return {
    ...systemFor(() => false),
    endTest: async () => throwIfWrong(await harness('endTest', undefined)),
    stop,
    [Symbol.asyncDispose]: stop,
  };
}

/** `harness test`, with the keys of `harness.config.ts`. Resolves whatever the verdict is; rejects if there is none. */
export async function run(options: RunOptions = {}): Promise<RunReport> {
  const { flags, rest } = withoutFlags(settingsOf('run', options));
  return await reportOf((harness) => harness('run', rest, flags));
}

/** `harness explore`. Resolves like `run`. */
export async function explore(options: ExploreOptions = {}): Promise<RunReport> {
  const { flags, rest } = withoutFlags(settingsOf('explore', options));
  return await reportOf((harness) => harness('explore', rest, flags));
}

function withoutFlags(options: object): { flags: object; rest: object } {
  const keys: readonly string[] = ofSystem;
  const given = Object.entries(options);
  return {
    flags: Object.fromEntries(given.flatMap(([key, value]) => (keys.includes(key) ? [[flagOf(key), value]] : []))),
    rest: Object.fromEntries(given.filter(([key]) => !keys.includes(key))),
  };
}

async function reportOf(begin: (harness: Harness) => Promise<RunReport | Elsewhere>): Promise<RunReport> {
  const { launch } = await import('./launch.ts');
  const { result, close } = await launch<RunReport>(begin);
  await close();
  return result;
}
