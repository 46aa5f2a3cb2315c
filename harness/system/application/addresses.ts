/** Makes URLs of the addresses that variables give in parts, such as `DB_HOST` with `DB_PORT` and `DB_NAME`. */
import { asPort, type Variables } from './process.ts';

export type Address = Readonly<Partial<Record<'host' | 'port' | 'user' | 'password' | 'database', string | undefined>>>;

/** Each sign is a word of a variable, the name of a driver, or a usual port. */
const schemes: readonly (readonly [string, RegExp])[] = [
  ['postgres', /postg|psycopg|asyncpg|\b(?:pg|pgsql|543\d)\b/],
  ['mysql', /mysql|mariadb|trilogy|\b330\d\b/],
  ['redis', /redis|valkey|\b6379\b/],
  ['mongodb', /mongo|\b27017\b/],
  ['smtp', /\b(?:smtp|e?mail|mailer)\b/],
];

export const schemeOf = (text = ''): string | undefined =>
  schemes.find(([, sign]) => sign.test(text.toLowerCase().replaceAll('_', ' ')))?.[0];

/** Without a host, or with the folder of a Unix socket, the URL has no host either. */
export function urlOf(scheme: string, { host = '', port, user = '', password = '', database = '' }: Address): string {
  const [name, secret, file] = [user, password, database].map(encodeURIComponent);
  if (/^(?:\/|$)/.test(host)) return `${scheme}:///${file}`;
  return `${scheme}://${name}:${secret}@${host}${asPort(port) && !/:\d+$/.test(host) ? `:${port}` : ''}/${file}`;
}

/** The last word must name the server, because `REDIS_COMMANDER_HOST` is no Redis. */
const ofAddress =
  /^((?:\w+_)?(DB|DATABASE|SQL|TYPEORM|POSTGRES(?:QL)?|PG|MYSQL|MARIADB|REDIS|VALKEY|MONGO(?:DB)?|SMTP|E?MAIL(?:_SERVER)?|MAILER)_*)(HOST(?:NAME)?|SERVER|ADDR(?:ESS)?|PORT|DB|DATABASE|NAME)$/;

export interface UrlsOfParts {
  /** By the variable with the host. */
  readonly named: Variables;
  /** Where only a port or a database is given. Clients then usually call localhost. */
  readonly assumed: Variables;
}

/** `ofPackages`: the scheme of `DB_HOST` if nothing beside it tells. */
export function urlsOfParts(variables: Variables, ofPackages?: string): UrlsOfParts {
  const [named, assumed]: [Record<string, string>, Record<string, string>] = [{}, {}];
  for (const [variable, value] of Object.entries(variables)) {
    const [, prefix, word, last = ''] = ofAddress.exec(variable) ?? [];
    if (prefix === undefined || value === '') continue;
    // Laravel writes `null` for nothing.
    const part = (...names: readonly string[]): string | undefined =>
      names.map((name) => variables[prefix + name]).find((one) => one && one !== 'null');
    const [host, port] = [part('HOST', 'HOSTNAME', 'SERVER', 'ADDR', 'ADDRESS'), part('PORT')];
    const driver = part('CONNECTION', 'DRIVER', 'DIALECT', 'ENGINE', 'TYPE', 'CLIENT', 'ADAPTER');
    const scheme = schemeOf(word) ?? (driver ? schemeOf(driver) : (schemeOf(prefix) ?? schemeOf(port) ?? ofPackages));
    if (scheme === undefined || host?.includes('://')) continue;
    const url = urlOf(scheme, {
      host: host ?? 'localhost',
      port,
      user: part('USER', 'USERNAME'),
      password: part('PASSWORD', 'PASS'),
      database: part('DATABASE', 'DB', 'NAME', 'DBNAME'),
    });
    if (host === undefined) assumed[variable] = url;
    else if (/^(?:HOST|SERVER|ADDR)/.test(last)) named[variable] = url;
  }
  return { named, assumed };
}
