/** Finds and loads `harness.config.ts`. Its settings are checked in `harness/config`. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { UsageError } from '../config/index.ts';
import { packageModules } from '../package-modules.ts';
import { loadDefaultExport } from '../user-code/index.ts';

const fileNames = ['harness.config.ts', 'harness.config.mts', 'harness.config.js', 'harness.config.mjs'] as const;

export interface ConfigFile {
  /** Relative to the working directory, for messages. */
  readonly path: string;
  readonly config: Readonly<Record<string, unknown>>;
}

/**
 * `requestedPath` must exist. Without it, the usual file names are tried; if none exists, the result is `undefined`.
 */
export async function loadConfigFile(
  workingDirectory: string,
  requestedPath?: string,
): Promise<ConfigFile | undefined> {
  const name = requestedPath ?? fileNames.find((candidate) => existsSync(path.join(workingDirectory, candidate)));
  if (name === undefined) return undefined;
  const file = path.resolve(workingDirectory, name);
  const shown = path.relative(workingDirectory, file) || name;
  if (!existsSync(file)) {
    throw new UsageError({
      code: 'config-file-not-found',
      happened: `there is no ${name}`,
      expected: 'the path of a configuration file',
      advice: '--config with another path',
    });
  }
  const config = await evaluate(file, shown);
  if (!isPlainObject(config)) {
    throw new UsageError({
      code: 'config-file-unreadable',
      happened: `the default export of ${shown} is ${config === null || config === undefined ? String(config) : `a ${Array.isArray(config) ? 'list' : typeof config}`}`,
      expected: 'an object',
      advice: "import { defineConfig } from 'seamproof/config'; export default defineConfig({ … });",
    });
  }
  return { path: shown, config };
}

async function evaluate(file: string, shown: string): Promise<unknown> {
  try {
    return await loadDefaultExport(file, packageModules);
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    throw new UsageError(
      {
        code: 'config-file-unreadable',
        happened: `${shown} could not be loaded: ${message.split('\n')[0] ?? ''}`,
        expected: 'a module whose default export is the configuration',
      },
      { cause: error },
    );
  }
}

function isPlainObject(value: unknown): value is Readonly<Record<string, unknown>> {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
  // The object may come from another realm, with another `Object.prototype`. So this only checks that it isn't an
  // instance of a class.
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}
