/** The harness as functions, for any test runner. Every target imports this file, so it loads the rest when asked. */
import path from 'node:path';
import type { RunReport } from './messages.ts';
import { throwIfWrong } from './problem.ts';
import { settingsOf, settingsToStart } from './settings.ts';
import type { RunOptions, StartOptions, System } from './types.ts';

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
  const settings = settingsOf('run', options);
  const { launch } = await import('./launch.ts');
  const { result, close } = await launch<RunReport>((harness) => harness('run', settings));
  await close();
  return result;
}
