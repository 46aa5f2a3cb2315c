/** Finds out what a store speaks and how to log in: from a URL, or from the variables of the official images. */
import type { StoreQuery } from '../journeys/messages.ts';

export type Engine = 'postgres' | 'mysql' | 'redis' | 'mongodb';

export interface Login {
  readonly engine: Engine;
  readonly user: string | undefined;
  readonly password: string | undefined;
  readonly database: string | undefined;
  /** MongoDB: the database that knows the user. */
  readonly authSource?: string | undefined;
}

/** What the target says of a service. */
export interface StoreService {
  readonly environment: Readonly<Record<string, string>>;
  readonly command: readonly string[];
  readonly port: number | undefined;
  readonly protocol: string | undefined;
}

const schemes: Readonly<Record<StoreQuery['kind'], Readonly<Record<string, Engine>>>> = {
  sql: { 'postgres:': 'postgres', 'postgresql:': 'postgres', 'mysql:': 'mysql', 'mariadb:': 'mysql' },
  redis: { 'redis:': 'redis' },
  mongo: { 'mongodb:': 'mongodb' },
};

export function loginIn(kind: StoreQuery['kind'], url: URL): Login {
  const engine = schemes[kind][url.protocol];
  if (engine === undefined) throw new Error(`got ${url.protocol}; expected ${Object.keys(schemes[kind]).join(' or ')}`);
  const [user, password, database] = [url.username, url.password, url.pathname.slice(1)].map(
    (part) => decodeURIComponent(part) || undefined,
  );
  return { engine, user, password, database, authSource: url.searchParams.get('authSource') ?? database };
}

export function loginOf(kind: StoreQuery['kind'], name: string, service: StoreService, asRoot = false): Login {
  const { environment, command, port, protocol } = service;
  const first = (...names: readonly string[]): string | undefined => names.map((one) => environment[one]).find(Boolean);
  if (kind === 'redis') {
    const password = first('REDIS_PASSWORD') ?? command.find((_, at) => command[at - 1] === '--requirepass');
    return { engine: 'redis', user: undefined, password, database: undefined };
  }
  if (kind === 'mongo') {
    const [user, password] = [first('MONGO_INITDB_ROOT_USERNAME'), first('MONGO_INITDB_ROOT_PASSWORD')];
    return { engine: 'mongodb', user, password, database: first('MONGO_INITDB_DATABASE') };
  }
  const has = (prefix: RegExp): boolean => Object.keys(environment).some((variable) => prefix.test(variable));
  // The port comes first, because services often share one `env_file`.
  const isMysql = protocol === 'mysql' || port === 3306;
  if (protocol === 'postgres' || port === 5432 || (!isMysql && has(/^POSTGRES_/))) {
    const user = first('POSTGRES_USER') ?? 'postgres';
    return { engine: 'postgres', user, password: first('POSTGRES_PASSWORD'), database: first('POSTGRES_DB') ?? user };
  }
  if (!isMysql && !has(/^(?:MYSQL|MARIADB)_/))
    throw new Error(`nothing says which database ${name} is; give a URL, such as postgres://user:secret@${name}/shop`);
  const either = (suffix: string): string | undefined => first(`MARIADB_${suffix}`, `MYSQL_${suffix}`);
  const user = (asRoot ? undefined : either('USER')) ?? 'root';
  const password = either(user === 'root' ? 'ROOT_PASSWORD' : 'PASSWORD');
  return { engine: 'mysql', user, password, database: either('DATABASE') };
}
