/** Fresh servers for the stores that an application's variables name on loopback. */
import { unescape as decoded } from 'node:querystring';
import { quoted } from '../compose/shell.ts';
import { isLoopback, type Variables } from './process.ts';

interface Login {
  readonly user: string;
  readonly password: string;
  readonly database: string;
}

interface Kind {
  readonly scheme: RegExp;
  readonly name: string;
  readonly image: string;
  /** For a container. A process has the version of this machine. */
  readonly tag: string;
  readonly port: number;
  /** Keys of a compose service. */
  keysFor(login: Login, variable: string): object;
  /** Shell commands for the end of the image's preparation. */
  scriptFor?(logins: readonly Login[]): string;
}

const kinds: readonly Kind[] = [
  {
    scheme: /^postg(?:res|resql|is)\b/,
    name: 'db',
    image: 'postgres',
    tag: '17',
    port: 5432,
    keysFor: ({ user, database }) => ({
      environment: {
        POSTGRES_USER: user || 'postgres',
        POSTGRES_DB: database || user || 'postgres',
        POSTGRES_HOST_AUTH_METHOD: 'trust',
      },
    }),
    // Development and tests often have a database each. Without a user, clients send that of the system.
    scriptFor: (logins) =>
      logins
        .flatMap(({ user, database }) => [
          ...(user ? [quoted(user)] : ['"$(id -un)"', '"$(printenv USER)"']).map((one) => `createuser -s -- ${one}`),
          `createdb -- ${quoted(database || user)}`,
        ])
        .map((line) => `${line} 2>/dev/null || true`)
        .join('\n'),
  },
  {
    scheme: /^(?:mysql2?|mariadb|trilogy)\b/,
    name: 'db',
    image: 'mariadb',
    tag: '11',
    port: 3306,
    keysFor: ({ user, password, database }) => ({
      environment: {
        MARIADB_DATABASE: database,
        MARIADB_ROOT_PASSWORD: password,
        ...(password === '' && { MARIADB_ALLOW_EMPTY_ROOT_PASSWORD: 'yes' }),
        ...(user !== 'root' && { MARIADB_USER: user, MARIADB_PASSWORD: password }),
      },
    }),
  },
  {
    scheme: /^redis:/,
    name: 'redis',
    image: 'redis',
    tag: '7',
    port: 6379,
    keysFor: ({ password }) => (password ? { command: ['redis-server', '--requirepass', password] } : {}),
  },
  {
    scheme: /^mongodb\b/,
    name: 'mongo',
    image: 'mongo',
    tag: '7',
    port: 27_017,
    keysFor({ user }, variable) {
      if (user) throw new Error(`${variable} has a login, but a fresh MongoDB has no users; leave the login out`);
      return {};
    },
  },
];

export interface FreshStore {
  readonly name: string;
  /** The variable that names it. */
  readonly source: string;
  /** As in a compose file. */
  readonly keys: object;
  readonly script: string | undefined;
  /** Likewise, without `ports`. */
  readonly keysOfContainer: object;
}

/** The image of PostgreSQL runs the scripts of this folder at its first start. */
function entrypointFor(script: string): readonly string[] {
  const whole = `export PGUSER="$POSTGRES_USER" USER=${quoted(process.env['USER'] ?? '')}\n${script}`;
  return [
    'sh',
    '-c',
    'printf %s "$0" > /docker-entrypoint-initdb.d/logins.sh; exec docker-entrypoint.sh postgres',
    whole,
  ];
}

function urlsIn(sets: readonly Variables[]): readonly { variable: string; url: URL; kind: Kind; port: number }[] {
  return sets
    .flatMap((set) => Object.entries(set))
    .flatMap(([variable, value]) => {
      const url = URL.parse(value);
      const kind = kinds.find(({ scheme }) => scheme.test(url?.protocol ?? ''));
      return url === null || kind === undefined ? [] : { variable, url, kind, port: Number(url.port || kind.port) };
    });
}

const loginOf = ({ username, password, pathname }: URL): Login => ({
  user: decoded(username),
  password: decoded(password),
  database: decoded(pathname.slice(1)),
});

/** One for each port that is not taken. The first URL of a port gives the login. */
export function freshStores(
  sets: readonly Variables[],
  taken: { readonly ports: readonly number[]; readonly names: readonly string[] },
): readonly FreshStore[] {
  const urls = urlsIn(sets).filter(({ url, port }) => isLoopback(url) && !taken.ports.includes(port));
  const names = new Set(taken.names);
  return urls
    .filter((one) => one === urls.find(({ port }) => port === one.port))
    .map(({ variable, url, kind, port }) => {
      const name = names.has(kind.name) ? `${kind.name}-${port}` : kind.name;
      names.add(name);
      const keys = kind.keysFor(loginOf(url), variable);
      const script = kind.scriptFor?.(urls.filter((one) => one.port === port).map((one) => loginOf(one.url)));
      return {
        name,
        source: variable,
        keys: { image: kind.image, ports: [`${port}:${kind.port}`], ...keys },
        script,
        keysOfContainer: {
          image: `${kind.image}:${kind.tag}`,
          ...keys,
          ...(script && { entrypoint: entrypointFor(script) }),
        },
      };
    });
}

/** The variables that name a hosted store, or a Unix socket. */
export function storesElsewhere(sets: readonly Variables[], nodes: readonly string[]): readonly string[] {
  const elsewhere = urlsIn(sets).filter(({ url }) => !isLoopback(url) && !nodes.includes(url.hostname));
  return [...new Set(elsewhere.map(({ variable }) => variable))];
}
