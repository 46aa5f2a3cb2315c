/** Rails names its databases in a file, and usually in no variable. */
import path from 'node:path';
import { parse } from 'yaml';
import { isMapping } from '../compose/merge.ts';
import { schemeOf, urlOf } from './addresses.ts';
import { foldersOf, type Process, textOf, type Variables } from './process.ts';

export const databasesFile = 'config/database.yml';

/** Its server refuses to start while the usual file has the id of a process, as that of the team's own server. */
export const variablesOfRails = (web: Process): Variables =>
  foldersOf(web).some((one) => textOf(path.join(one, 'bin/rails'))) ? { PIDFILE: 'tmp/pids/seamproof.pid' } : {};

/** Knows only a variable with its default, as in `<%= ENV.fetch("DB_HOST") { "localhost" } %>`. */
function withoutErb(text: string, variables: Variables): string {
  return text.replace(/<%.*?%>/gs, (code) => {
    const [, name = '', rest = ''] = /^<%=\s*ENV(?:\.fetch[( ]|\[)["'](\w+)["'](.*)/s.exec(code) ?? [];
    return variables[name] ?? /(?<=["'])[^"']*(?=["'])|\d+/.exec(rest)?.[0] ?? '';
  });
}

function environmentsIn(text: string): Readonly<Record<string, unknown>> {
  try {
    const parsed: unknown = parse(text, { merge: true, uniqueKeys: false, logLevel: 'error' });
    return isMapping(parsed) ? parsed : {};
  } catch {
    // It needs more of Ruby. A start that misses its database then says how to name it.
    return {};
  }
}

/** A URL for each database, under the name of the file. */
export function databasesOfRails(directory: string, variables: Variables): readonly Variables[] {
  const environments = environmentsIn(withoutErb(textOf(path.join(directory, databasesFile)), variables));
  return [variables['RAILS_ENV'] ?? ['development', 'test']]
    .flat()
    .map((name) => environments[name])
    .filter(isMapping)
    .flatMap((one) => [one, ...Object.values(one).filter(isMapping)])
    .flatMap((keys) => {
      const { url, adapter, host, username, ...rest } = Object.fromEntries(
        Object.entries(keys).map(([key, value]) => [key, String(value ?? '')]),
      );
      if (url) return { [databasesFile]: url };
      const scheme = schemeOf(adapter);
      const usual = scheme === 'postgres' ? 'localhost' : '';
      return scheme === undefined
        ? []
        : { [databasesFile]: urlOf(scheme, { ...rest, user: username, host: host || usual }) };
    });
}

/** Rails lays `DATABASE_URL` over its file, so a URL with only a host keeps the user and the name of the database. */
export function hostOfRails(directory: string, servers: readonly Variables[], sets: readonly Variables[]): Variables {
  const isLocal = servers.some((set) => /^mysql:\/\/(?:[^/@]*@)?localhost[:/]/.test(set[databasesFile] ?? ''));
  const adapter = /adapter: *["']?(mysql2|trilogy)/.exec(textOf(path.join(directory, databasesFile)))?.[1] ?? 'mysql2';
  return isLocal && !sets.some((set) => set['DATABASE_URL']) ? { DATABASE_URL: `${adapter}://127.0.0.1` } : {};
}
