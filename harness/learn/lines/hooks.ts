/** The files in `hooks/`, and the variables that make Node.js and Python load them. */

import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import type { HookFolders, Hooks } from '../../../core/contracts/hooks.ts';
import { InfrastructureError } from '../../../core/util/infrastructure-error.ts';
import { readOptionalFile } from '../../../core/util/user-file.ts';

/** Of a start that has failed. Node.js may be kept from reading the hook, and a script may set a path only if unset. */
export const mayBeDueToHooks = (error: unknown): boolean =>
  error instanceof InfrastructureError &&
  /hook\.cjs|ERR_ACCESS_DENIED|Access to this API|No module named/.test(`${error.message} ${error.advice}`);

export const tryingWithoutHooks =
  'a service has failed to start, perhaps because of the hooks for lines; trying without them';

/** A variable that is set wins over that of a file, so the team's own value would be lost. */
function isInDotenv(variable: string): boolean {
  const pattern = new RegExp(`^[ \\t]*(?:export\\s+)?${variable}\\s*=`, 'm');
  return readdirSync('.', { withFileTypes: true }).some(
    (entry) => entry.isFile() && entry.name.startsWith('.env') && pattern.test(readOptionalFile(entry.name, 'code')),
  );
}

export function hooksOf(placed: (folders: HookFolders) => void): Hooks {
  const here = path.join(path.dirname(fileURLToPath(import.meta.url)), 'hooks');
  const read = (name: string): [string, string] => [name, readFileSync(path.join(here, name), 'utf8')];
  const hasOptionsInFile = isInDotenv('NODE_OPTIONS');
  return {
    files: Object.fromEntries([read('hook.cjs'), read('sitecustomize.py'), ['round', '']]),
    placed,
    variablesFor(folder, { NODE_OPTIONS = '', PYTHONPATH }) {
      const isSafe = NODE_OPTIONS === '' ? !hasOptionsInFile : !NODE_OPTIONS.includes('permission');
      // Next.js hands these options to its workers, and would join two paths if this one were a word of its own.
      const required = `--require=${JSON.stringify(`${folder}/hook.cjs`)}`;
      return {
        ...(isSafe && { NODE_OPTIONS: `${required} ${NODE_OPTIONS}`.trim() }),
        PYTHONPATH: [folder, PYTHONPATH].filter(Boolean).join(':'),
      };
    },
  };
}
