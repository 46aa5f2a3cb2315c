/** Loads a user's TypeScript or JavaScript file and returns its default export. */

import path from 'node:path';
import { types } from 'node:util';
import { refuseTooLarge } from '../../core/util/user-file.ts';

/** By the name that a file imports, the URL of a module. Unlike a module, a URL can be passed to a worker thread. */
export type PackageModules = Readonly<Record<string, string>>;

/** Among the runs. Each target that the harness writes for a command has a folder in it. */
export const generatedTargets = '.targets';

const isGenerated = (file: string): boolean => path.basename(path.join(file, '..', '..')) === generatedTargets;

/** Rejects with the error that the file throws. */
export async function loadDefaultExport(file: string, modules: PackageModules): Promise<unknown> {
  return defaultExportOf(await load(file, modules));
}

/** Everything that the file exports, by name. */
export async function loadExports(file: string, modules: PackageModules): Promise<Readonly<Record<string, unknown>>> {
  const loaded = await load(file, modules);
  return { ...(typeof loaded === 'object' ? loaded : {}), default: defaultExportOf(loaded) };
}

async function load(file: string, modules: PackageModules): Promise<unknown> {
  refuseTooLarge(file, 'code');
  const { createJiti } = await import('jiti');
  // jiti gets these modules directly, so that a file can import them even where this package isn't installed.
  const virtualModules: Record<string, unknown> = {};
  for (const [name, url] of Object.entries(modules)) virtualModules[name] = await import(url);
  const jiti = createJiti(import.meta.url, {
    // Each lane would load the compiler for it. Nothing is written beside a user's own file.
    fsCache: isGenerated(file) && path.dirname(file),
    moduleCache: false,
    interopDefault: false,
    virtualModules,
  });
  return jiti.import(file);
}

/**
 * A CommonJS file exports what it assigns to `module.exports`. Node.js makes that the `default` of a module. jiti
 * doesn't do so when it has loaded the file itself, for example because the file requires this package. TypeScript and
 * Babel compile `export default` to a property `default` of `module.exports`, which they mark with `__esModule`.
 */
function defaultExportOf(loaded: unknown): unknown {
  const isFromNode = types.isModuleNamespaceObject(loaded);
  const exported: unknown = isFromNode ? (loaded as CompiledModule).default : loaded;
  return isCompiledModule(exported) ? exported.default : exported;
}

interface CompiledModule {
  readonly default?: unknown;
}

function isCompiledModule(value: unknown): value is CompiledModule {
  return typeof value === 'object' && value !== null && '__esModule' in value && value.__esModule === true;
}
