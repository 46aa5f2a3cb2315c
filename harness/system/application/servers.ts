/** Collects the servers that an application calls as URLs, however it names them. */
import path from 'node:path';
import { schemeOf, urlsOfParts } from './addresses.ts';
import { type Command, foldersOf, isLoopback, textOf, type Variables } from './process.ts';
import { databasesFile, databasesOfRails } from './rails.ts';
import { textsRunBy } from './scripts.ts';

const manifests = ['package.json', 'requirements.txt', 'pyproject.toml', 'Pipfile', 'Gemfile', 'composer.json'];
const ofSqlDriver = /(?:^|["'])(?:pg|postgres|psycopg2?|asyncpg|mysql2?|mysqlclient|pymysql|mariadb)\b/gim;
/** These can't work without Redis. Its plain client is no sign, since that is often there for production alone. */
const ofRedisQueue =
  /^[^#\n]*?(?:^|["'])(?:(?:django-)?rq|arq|sidekiq|resque|bull(?:mq)?|laravel\/horizon)(?![\w:-])/im;

const schemeOfUrl = (value: string): string | undefined => schemeOf(/^[\w+]+(?=:\/\/)/.exec(value)?.[0]);

/**
 * Clients take these for this machine. Those of PostgreSQL would use a Unix socket, so the plan gives them `PGHOST`.
 */
const withHost = (value: string): string =>
  value.replace(/^((?:postg[\w+]+|redis):\/\/(?:[^/@]*@)?)(?=[/:]|$)(?!.*(?:@|[?&]host=|\.sock))/, '$1localhost');

/**
 * Each URL is under the variable or the file that shows it. Earlier `sets` win. `images`: those of the compose file. A
 * default counts only for a kind of server that nothing else names.
 */
export function serversOf(
  sets: readonly Variables[],
  folders: readonly string[],
  images: readonly string[],
): readonly Variables[] {
  const lists = folders.flatMap((one) => manifests.map((name) => ({ name, text: textOf(path.join(one, name)) })));
  const [driver, other] = new Set(lists.flatMap(({ text }) => text.match(ofSqlDriver) ?? []).map(schemeOf));
  const merged: Variables = Object.assign({}, ...sets.toReversed());
  // `.env.test` may have only another DB_NAME.
  const parts = sets.map((set) => urlsOfParts({ ...merged, ...set }, other === undefined ? driver : undefined));
  const urls = sets.map((set) => Object.fromEntries(Object.entries(set).map(([name, one]) => [name, withHost(one)])));
  const found: Variables[] = [...urls, ...parts.map(({ named }) => named)];
  for (const defaults of [
    folders.flatMap((folder) => databasesOfRails(folder, merged)),
    parts.map(({ assumed }) => assumed),
    lists.filter(({ text }) => ofRedisQueue.test(text)).map(({ name }) => ({ [name]: 'redis://localhost' })),
  ]) {
    const known = new Set([...images.map(schemeOf), ...found.flatMap((set) => Object.values(set)).map(schemeOfUrl)]);
    const entries = defaults.flatMap((set) => Object.entries(set)).filter(([, url]) => !known.has(schemeOfUrl(url)));
    found.push(...entries.map(([source, url]) => ({ [source]: url })));
  }
  return found;
}

const ofPostgresTool = /\b(?:psql|(?:create|drop)(?:db|user)|pg_(?:isready|restore|dump))\b/;

/**
 * Might this command call PostgreSQL without a host? Otherwise it must not get `PGHOST`: some programs then ignore
 * their URL, with its port and login. `sets`: the variables that it may read.
 */
export function lacksPostgresHost(one: Command, sets: readonly Variables[], nodes: readonly string[]): boolean {
  if (sets.some(({ PGHOST }) => PGHOST && !PGHOST.startsWith('/'))) return false;
  const urls = [...sets, urlsOfParts(Object.assign({}, ...sets), 'postgres').named]
    .flatMap((set) => Object.values(set))
    .filter((value) => schemeOfUrl(value) === 'postgres')
    .map((value) => URL.parse(value));
  return (
    urls.some((url) => !url?.hostname) ||
    !urls.some((url) => url && (isLoopback(url) || nodes.includes(url.hostname))) ||
    textsRunBy(one).some((text) => ofPostgresTool.test(text)) ||
    foldersOf(one).some((folder) => textOf(path.join(folder, databasesFile)) !== '')
  );
}

/** The ports of localhost to which it sends mail, each with the variable that says so. */
export function mailPortsIn(servers: readonly Variables[]): ReadonlyMap<number, string> {
  const found = servers
    .flatMap((set) => Object.entries(set))
    .flatMap(([source, value]) => {
      const url = schemeOfUrl(value) === 'smtp' ? URL.parse(value) : null;
      if (url === null || !isLoopback(url)) return [];
      // Libraries differ in their default.
      return (url.port ? [Number(url.port)] : [25, 587, 1025]).map((port) => [port, source] as const);
    });
  return new Map(found);
}
