/** The SQLite files that a run without a private view would change. */
import path from 'node:path';
import type { Application } from '../../../core/contracts/project.ts';
import { isWithin, real } from '../../../core/util/paths.ts';
import { findSqlite, isSqlite } from '../../../drivers/volumes/find-sqlite.ts';
import type { Exposure } from './exposure.ts';

/** Those in the application's folders, and those elsewhere that a variable names. The user has shared `asIs`. */
export function sqliteRisks(
  { directory, folders, variables }: Application,
  runsDirectory: string,
  asIs: readonly string[],
): Exposure['risks'] {
  const risks = new Map<string, string>();
  for (const folder of folders) {
    for (const file of findSqlite(folder, [path.relative(folder, runsDirectory)])) {
      const name = path.relative(directory, path.join(folder, file));
      risks.set(name, `${name} is an SQLite database (move it away)`);
    }
  }
  const isOutside = (file: string): boolean => ![...folders, ...asIs].some((one) => isWithin(file, real(one)));
  // Other variables of the shell may name the database of a tool, such as its history.
  const ofShell = Object.entries(process.env).filter(([name]) => /^(?:DB|SQLITE)(?:_|$)|DATABASE/.test(name));
  for (const [name, declared = ''] of [...variables.flatMap((set) => Object.entries(set)), ...ofShell]) {
    const value = process.env[name] ?? declared;
    const [, named] = /^(?:(?:sqlite|file|jdbc)[\w+:]*:)?([\w ./@-]{1,200})(?:\?|$)/.exec(value) ?? [];
    if (named === undefined) continue;
    // Whether a slash is the root depends on the client.
    const files = ['/', ...folders].map((folder) => real(path.join(folder, named)));
    const file = files.find((one) => isOutside(one) && isSqlite(one));
    if (file !== undefined) risks.set(name, `${name} names the database ${file} (set it to a new file in your shell)`);
  }
  return [...risks].map(([name, what]) => ({ name, what }));
}
