/** Finds a configuration of Playwright, and reads the servers that it would start. */
import { spawnSync } from 'node:child_process';
import { createRequire } from 'node:module';
import path from 'node:path';
import { z } from 'zod';
import { entranceFor, isInside } from '../../../drivers/networks/enter.ts';
import { wordsIn } from '../compose/services.ts';
import { canBeFenced } from './fence.ts';
import { isLoopback, type Process, textOf, type Variables, withScripts } from './process.ts';
import { nodeNameOf } from './procfile.ts';

/** In the order in which Playwright looks for them. */
export const playwrightConfigs = ['ts', 'js', 'mts', 'mjs', 'cts', 'cjs'].map(
  (ending) => `playwright.config.${ending}`,
);

/** The one that the test command names, or else that of the directory. */
export function findPlaywrightConfig(directory: string, argv: readonly string[]): string | undefined {
  const words = argv.includes('playwright') ? argv : wordsIn(withScripts(argv.join(' '), directory));
  const named = /\bplaywright\ntest\n(?:.*\n)*?(?:-c|--config)[=\n](.+)/.exec(words.join('\n'))?.[1];
  const place = path.resolve(directory, named ?? '.');
  return [place, ...playwrightConfigs.map((name) => path.join(place, name))].find((file) => textOf(file) !== '');
}

/** Playwright's template has it in a comment. */
export const namesWebServer = (file: string): boolean => /^(?!\s*\/\/).*\bwebServer\b/m.test(textOf(file));

/** A configuration often loads a dotenv file, whose variables its servers then inherit. */
const reader = `
  const [, jiti, file] = process.argv;
  const before = { ...process.env };
  const end = (result) => { require('node:fs').writeFileSync(3, JSON.stringify(result)); process.exit(); };
  const added = (all) => Object.fromEntries(Object.entries(all ?? {}).filter(([name, value]) => value !== before[name]));
  const patterns = (wait) => [wait?.stdout, wait?.stderr].filter(Boolean).map(({ source, flags }) => ({ source, flags }));
  require(jiti).createJiti(file, { fsCache: false, tsconfigPaths: true }).import(file, { default: true }).then((config) => end({
    servers: [config.webServer ?? []].flat().filter((one) => one?.command).map((one) => ({ ...one, wait: patterns(one.wait), env: added({ ...process.env, ...one.env }) })),
    baseURL: [config, ...(config.projects ?? [])].map((one) => one.use?.baseURL).find(Boolean),
    variables: added(process.env),
  })).catch((error) => end(String(error?.message ?? error)));`;

const variablesSchema = z.record(z.string(), z.coerce.string());
const configSchema = z.object({
  servers: z.array(
    z.object({
      command: z.string(),
      name: z.string().optional(),
      url: z.string().optional(),
      port: z.coerce.number().optional(),
      timeout: z.coerce.number().optional(),
      wait: z.array(z.object({ source: z.string(), flags: z.string() })),
      cwd: z.string().default('.'),
      env: variablesSchema,
    }),
  ),
  baseURL: z.string().optional(),
  variables: variablesSchema,
});

export interface PlaywrightConfig {
  readonly servers: readonly Process[];
  /** Where its tests call. */
  readonly port: number | undefined;
  readonly variables: Variables;
}

const readWithinMs = 120_000;
/** By file. A command loads its target several times, and each reading takes a second. */
const outputs = new Map<string, string>();

/** The file is a program with the team's keys, so it too runs without a route out, where that is possible. */
function evaluated(file: string, directory: string): string {
  const argv = [process.execPath, '-e', reader, createRequire(import.meta.url).resolve('jiti'), file];
  const [program = '', ...words] = isInside(process.env) || !canBeFenced() ? argv : entranceFor(argv).argv;
  const { output, stderr, error } = spawnSync(program, words, {
    cwd: directory,
    encoding: 'utf8',
    stdio: ['ignore', 'ignore', 'pipe', 'pipe'],
    timeout: readWithinMs,
  });
  return error === undefined && output[3] ? output[3] : JSON.stringify(error?.message ?? stderr.trim());
}

export function readPlaywrightConfig(file: string, directory: string): PlaywrightConfig {
  const source = path.relative(directory, file);
  const output = outputs.get(file) ?? evaluated(file, directory);
  outputs.set(file, output);
  const result: unknown = JSON.parse(output);
  if (typeof result === 'string') throw new Error(`${source} could not be loaded: ${result}`);
  const { servers, baseURL = '', variables } = configSchema.parse(result);
  const portOf = (url: URL | null): number | undefined => (url && isLoopback(url) ? Number(url.port || 80) : undefined);
  const port = portOf(URL.parse(baseURL));
  const ports = servers.map((one) => one.port ?? portOf(URL.parse(one.url ?? '')));
  const called = Math.max(0, ports.indexOf(port ?? ports.find(Boolean)));
  return {
    port: port ?? ports[called],
    variables,
    servers: servers.map(({ command, name, url: given = '', cwd, env, wait, timeout }, at) => {
      const url = URL.parse(given);
      if (url !== null && (url.protocol !== 'http:' || !isLoopback(url)))
        throw new Error(`\`webServer\` of ${source} waits for ${url.origin}, but only http://localhost is supported`);
      const awaited = wait.map((one) => one.source).join('|');
      if (!ports[at] && /\(\?<\w/.test(awaited))
        throw new Error(
          `\`wait\` in ${source} has a named group, which Seamproof can't pass on as a variable; remove the name, and use a fixed value`,
        );
      return {
        name: name === undefined ? (at === called ? 'web' : `app-${at + 1}`) : nodeNameOf(name),
        command,
        source,
        directory: path.resolve(path.dirname(file), cwd),
        variables: env,
        port: ports[at],
        readyPath: url === null ? undefined : url.pathname + url.search,
        readyLine: awaited && !ports[at] ? new RegExp(awaited, wait[0]?.flags.replace(/[gy]/g, '')) : undefined,
        readyWithinMs: timeout,
      };
    }),
  };
}
