/** A run says what it tests, so that nobody takes the verdict on the reference pipeline for one on their own system. */

import { existsSync } from 'node:fs';
import path from 'node:path';
import { readUserFile } from '../../../core/util/user-file.ts';
import { isInside } from '../../../drivers/networks/enter.ts';
import {
  commandNameOf,
  commandOf,
  describeTested,
  type NemesisEntry,
  partsOf,
  type ResolvedConfig,
} from '../../config/index.ts';
import { secretsOf } from '../../runs/index.ts';
import type { Arguments, RegistryContext } from '../command.ts';
import { composeFiles } from '../compose-files.ts';
import { settingsIn } from '../config-of.ts';

/** Prints the first lines of a run. Resolves with the function that prints the last ones. */
export async function announce(config: ResolvedConfig, args: Arguments, context: RegistryContext): Promise<() => void> {
  const { io, environment, workingDirectory, registry } = context;
  // Inside, the command runs for the second time.
  if (isInside(environment)) return () => undefined;
  const { target } = await settingsIn(args, context);
  const isChosen = (target ?? config.bug ?? args['resume'] ?? args['recheck']) !== undefined;
  const advice = isChosen ? [] : adviceIn(workingDirectory, config, registry.nemeses);
  if (!config.quiet)
    io.stderr(secretsOf(config).shown([`testing ${describeTested(config)}`, ...advice, ''].join('\n')));
  return () => {
    const last = config.command === undefined ? advice : [];
    if (last.length === 0) return;
    const text = `${last.map((line) => `  ${line}\n`).join('')}\n`;
    if (config.reporters.includes('list')) io.stdout(text);
    else if (!config.quiet) io.stderr(text);
  };
}

/** For a run without `--target`. Empty if the folder has nothing else to test. */
export function adviceIn(
  directory: string,
  config: ResolvedConfig,
  nemeses: readonly NemesisEntry[],
): readonly string[] {
  if (config.command !== undefined)
    return existsSync(path.join(directory, 'target.ts'))
      ? ['note: target.ts is not used; add --target target.ts if it describes this system']
      : [];
  const words = wordsFor(directory);
  if (words === undefined) return [];
  const faults = partsOf(config, nemeses).filter(([key]) => key === 'nemesis' || key === 'time');
  return [
    'The reference pipeline is not the system in this folder. To test that one:',
    `  ${commandOf(commandNameOf(config), faults)} ${words}`,
  ];
}

const playwrightFiles = ['ts', 'js', 'mts', 'mjs', 'cts', 'cjs'].map((extension) => `playwright.config.${extension}`);
const projectFiles = [
  'manage.py',
  'pyproject.toml',
  'requirements.txt',
  'Gemfile',
  'go.mod',
  'pom.xml',
  'build.gradle',
  'composer.json',
  'Cargo.toml',
  'Dockerfile',
];

/** Goes by the names of files, because a run of the reference pipeline must not load the user's code. */
function wordsFor(directory: string): string | undefined {
  const has = (name: string): boolean => existsSync(path.join(directory, name));
  const target = ['target.ts', 'target.mts', 'target.mjs'].find(has);
  if (target !== undefined) return `--target ./${target}`;
  if (playwrightFiles.some(has)) return '-- npx playwright test';
  const customer = '-- <a command that acts as one customer>';
  if ([...composeFiles, 'Procfile', 'Procfile.dev'].some(has)) return customer;
  const script = startScriptIn(directory);
  if (script !== undefined) return `--start 'npm run ${script}' ${customer}`;
  return projectFiles.some(has) ? `--start '<its command>' ${customer}` : undefined;
}

function startScriptIn(directory: string): string | undefined {
  try {
    const { scripts = {} } = JSON.parse(readUserFile(path.join(directory, 'package.json'), 'manifest')) as {
      scripts?: object;
    };
    return ['dev', 'start'].find((name) => name in scripts);
  } catch {
    return undefined;
  }
}
