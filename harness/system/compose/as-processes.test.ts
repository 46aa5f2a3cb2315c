import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import type { StartOptions } from '../definition.ts';
import type { NodePlacement } from '../target.ts';
import { type ComposeOptions, compose } from './index.ts';

const root = mkdtempSync(path.join(tmpdir(), 'seamproof compose '));
afterAll(() => rmSync(root, { recursive: true }));
const files = {
  'a.sql': '',
  'a.sql.gz': '',
  'my.conf': 'dir /data\nappendonly yes\n',
  'redis-server': '#!/bin/sh\necho "$@"',
};
for (const [name, content] of Object.entries(files)) writeFileSync(path.join(root, name), content);
chmodSync(path.join(root, 'redis-server'), 0o755);

function composed(services: string, options?: ComposeOptions) {
  const file = path.join(root, 'compose.yaml');
  writeFileSync(file, `configs: { file: { file: a.sql }, text: { content: select 1 } }\nservices: { ${services} }`);
  return compose(file, options);
}
const scripts = '/docker-entrypoint-initdb.d';
const app = { name: 'app', role: 'app' };
const given = { targetOptions: {} } as StartOptions;
const placement = { host: '198.18.7.10', dataDirectory: root, hostOf: (node: string) => node } as NodePlacement;

describe('containers are needed', () => {
  const reasons = (services: string, options?: ComposeOptions) =>
    composed(services, options).services({}).reasonsForContainers?.();

  it('only by what could not start here', () => {
    expect(reasons('app: { image: a, command: node }')).toEqual([]);
    expect(reasons('app: { image: httpd }')).toEqual(['only the image of app knows its command']);
    expect(reasons('app: { build: ., command: bin/app }')).toBeUndefined();
    expect(reasons('app: { image: a, command: bin/app }')).toHaveLength(1);
    const afterJob = 'depends_on: { make: { condition: service_completed_successfully } }';
    expect(reasons(`make: { image: a, command: sh }, app: { image: a, command: bin/app, ${afterJob} }`)).toEqual([]);
    expect(reasons('app: { image: httpd }', { commands: { app: 'exec httpd' } })).toBeUndefined();
  });

  it('until the packages of a service are installed', () => {
    mkdirSync(path.join(root, 'web'));
    writeFileSync(path.join(root, 'web/Dockerfile'), 'FROM node\nRUN npm ci');
    writeFileSync(path.join(root, 'web/package.json'), '{ "dependencies": { "left-out": "1" } }');
    const web = 'web: { build: web, command: node web.js }';
    expect(reasons(web)).toEqual(['the packages of web are not installed on this machine']);
    mkdirSync(path.join(root, 'node_modules/left-out'), { recursive: true });
    expect(reasons(web)).toEqual([]);
  });
});

describe('the login of a database', () => {
  it('is read from the files that its variables name', () => {
    writeFileSync(path.join(root, 'password'), 'secret\n');
    const variables = 'MYSQL_PASSWORD_FILE: /keys/password, MYSQL_USER_FILE: /text, MYSQL_DATABASE_FILE: /keys/none';
    const { services } = composed(
      `db: { image: mysql, volumes: ['.:/keys'], configs: [text], environment: { ${variables} } }`,
    );
    expect(services({}).settings?.get('db')?.environment).toEqual({
      MYSQL_PASSWORD: 'secret',
      MYSQL_USER: 'select 1',
      MYSQL_DATABASE_FILE: '/keys/none',
    });
  });
});

describe('services as processes', () => {
  it.each([
    ['app: { image: "bitnami/redis:7" }', 'app has the image bitnami/redis:7, which is set up differently'],
    ['app: { image: ghcr.example/acme/postgres }', 'app has the image'],
    ['app: { image: postgres, build: . }', 'app builds its own postgres'],
    [`app: { image: redis, command: "sh -c 'rm /data/dump.rdb; redis-server'" }`, 'a script that uses /data/dump.rdb'],
    [`app: { image: postgres, command: "sh -c 'pg_basebackup -D $$PGDATA; postgres'" }`, 'a script that uses $PGDATA'],
    [`app: { image: postgres, configs: [{ source: text, target: ${scripts}/1.sql }] }`, '1.sql of its `configs`'],
    [`app: { image: postgres, volumes: ['.:${scripts}'] }`, 'a.sql.gz of its `volumes`, because it is compressed'],
    [`app: { image: postgres, volumes: ['named:${scripts}'] }`, `would skip ${scripts} of`],
    [`app: { image: mariadb, volumes: ['./a.sql:${scripts}/1.sh'] }`, 'because it is a shell script'],
    ["app: { image: mariadb, volumes: ['.:/etc/mysql/conf.d'] }", 'would not read its settings'],
    ['app: { image: mariadb, command: --datadir=data }', 'has the option --datadir'],
    ['app: { image: mariadb, command: mysqld --log-bin=/var/lib/mysql/bin }', 'has the option --log-bin'],
    ['app: { command: a, expose: [1000-2000] }', 'app has 1001 ports'],
    ['app: { image: mysql }, api: { build: . }', 'has a command for app, api'],
  ])('are refused before they start, and not when the file is read: %s', (services, reason) => {
    const { checkAsProcesses } = composed(services).services({});
    expect(checkAsProcesses).toThrow(
      expect.objectContaining({
        message: expect.stringContaining(reason),
        advice: expect.stringContaining('--driver docker'),
      }),
    );
  });

  it.each([
    ['command: a', 'SIGTERM', 10_000, []],
    ['image: postgres', 'SIGINT', 10_000, []],
    ['image: postgres, stop_signal: quit, stop_grace_period: 1m30s', 'SIGQUIT', 90_000, []],
    ['command: a, stop_grace_period: 0s, build: { dockerfile_inline: "FROM a\\nSTOPSIGNAL 2" }', 'SIGINT', 0, []],
    ['command: a, stop_signal: SIGRTMIN+3', 'SIGTERM', 10_000, ['stop_signal of app']],
  ])('are stopped as their containers would be: %s', (keys, signal, graceMs, notApplied) => {
    const { lives, checkAsProcesses } = composed(`app: { ${keys} }`).services({});
    expect([lives.get('app')?.stop, checkAsProcesses()]).toEqual([{ signal, graceMs, isPid1: true }, notApplied]);
  });

  it.each([
    ['command: a, init: true', false],
    ["command: a, init: 'false'", true],
    ['command: tini -- a', false],
    ['command: a, build: { dockerfile_inline: "FROM a\\nENTRYPOINT dumb-init" }', false],
  ])('know whether they would be PID 1: %s', (keys, isPid1) => {
    expect(composed(`app: { ${keys} }`).services({}).lives.get('app')?.stop).toMatchObject({ isPid1 });
  });

  it('have no note if every key has its effect', () => {
    const { services } = composed(
      `db: { image: mirror.example/postgres, volumes: ['data:/var/lib/postgresql/data'], configs: [{ source: file, target: ${scripts}/1.sql }] },
       cache: { image: redis, command: /my.conf, volumes: ['./my.conf:/my.conf'], networks: [default] },
       own: { image: bitnami/redis },
       api: { command: a, volumes: ['.:/app'], working_dir: /app, labels: [a], x-mine: 1, healthcheck: { test: a }, deploy: { replicas: 1 } }`,
      { commands: { own: 'exec redis-server' } },
    );
    expect(services({}).checkAsProcesses()).toEqual([]);
  });

  it.each([
    ['postgres', 'pg_isready -U shop', []],
    ['redis', '[CMD, redis-cli, ping]', []],
    ['postgres', '\'pg_isready && psql -c "table orders"\'', ['healthcheck of db']],
    ['redis', '[CMD, redis-cli, get, seeded]', ['healthcheck of db']],
  ])("have a note on a server's health check only if it asks for more than an answer: %s, %s", (image, test, notes) => {
    const { services } = composed(`db: { image: ${image}, healthcheck: { test: ${test} } }`);
    expect(services({}).checkAsProcesses()).toEqual(notes);
  });

  it('have each key named that has none', () => {
    const { services } = composed(
      `api: { command: a, volumes: ['./logs:/logs'], secrets: [key], deploy: { resources: {} } },
       db: { image: postgres, mem_limit: 1g, volumes: ['./old:/var/lib/postgresql/data'], environment: [POSTGRES_INITDB_ARGS=--locale=de_DE.UTF-8] },
       off: { command: a, user: root }`,
      { without: ['off'] },
    );
    expect(services({}).checkAsProcesses()).toEqual([
      'volumes of api and db',
      'secrets of api',
      'deploy.resources of api',
      'mem_limit of db',
      'POSTGRES_INITDB_ARGS of db',
    ]);
  });

  it('give initdb its options, each as one word', () => {
    const given = "POSTGRES_INITDB_ARGS: \"--lc-collate='C' --text-search-config='a; b'\"";
    const { prepare, services } = composed(`app: { image: postgres, environment: { ${given} } }`);
    expect(services({}).checkAsProcesses()).toEqual([]);
    expect(prepare(app, placement, { targetOptions: {} } as never)?.argv.join(' ')).toMatch(
      /initdb -E UTF8 '?--lc-collate=C'? '--text-search-config=a; b' -D/,
    );
  });

  it('take postgis/postgis for PostgreSQL, without its extension', () => {
    const { ports, services } = composed('db: { image: postgis/postgis:17-3.5 }');
    expect([ports, services({}).checkAsProcesses()]).toEqual([
      { db: { port: 5432, protocol: 'postgres' } },
      ['the extensions of the image of db'],
    ]);
  });

  it('run in the folder of the service that builds their image, unless the target has their command', () => {
    const text = 'api: { build: ./backend, image: own, command: a }, app: { image: own, command: b }';
    const folderWith = (options = {}) =>
      path.basename(composed(text, options).start(app, placement, given).argv.at(-1) ?? '');
    expect([folderWith(), folderWith({ commands: { app: 'exec b' } }) === 'backend']).toEqual(['backend', false]);
  });

  it('know the port of an image that has no program here', () => {
    const { ports } = composed('db: { image: mongo:8 }, seed: { image: mongo:8, command: mongosh seed.js }');
    expect(ports).toEqual({ db: { 'port-27017': { port: 27_017 } } });
  });

  it("start MongoDB by this machine's server, unless its image would set it up", () => {
    expect(composed('app: { image: mongo:8 }').start(app, placement, given).argv.join(' ')).toContain('exec mongod');
    const [plain, withUser] = ['A: b', 'MONGO_INITDB_ROOT_USERNAME: root'].map(
      (variable) => () =>
        composed(`app: { image: mongo:8, environment: { ${variable} } }`).start(app, placement, given).argv.join(' '),
    );
    expect([plain?.().includes('mongod'), withUser?.().includes('mongod')]).toEqual([true, false]);
  });

  it.each([
    ['["-js"]', 'nats-server -sd "$DATA_DIR" -js'],
    ['"nats-server --jetstream --store_dir /data -m 8222"', 'nats-server -sd "$DATA_DIR" --jetstream -m 8222'],
  ])('start NATS with the command %s, and keep its data in the run', (command, expected) => {
    const { argv } = composed(`app: { image: nats:2, command: ${command} }`).start(app, placement, given);
    expect(argv.join(' ').replaceAll("'", '')).toContain(`exec ${expected}`);
  });

  it('give Redis its mounted configuration, without the folders of the container', () => {
    const { start } = composed(
      `app: { image: redis, command: redis-server /etc/redis/my.conf --dir /data --save 1 1, volumes: ['.:/etc/redis'] }`,
    );
    const [program = '', ...words] = start(app, placement, given).argv;
    const printed = execFileSync(program, words, { env: { PATH: `${root}:${process.env['PATH']}` }, encoding: 'utf8' });
    expect(printed).toBe(`${root}/redis.conf --save 1 1 --bind 198.18.7.10 --dir ${root} --protected-mode no\n`);
    expect(readFileSync(path.join(root, 'redis.conf'), 'utf8')).toBe('appendonly yes\n');
  });

  it.each(['redis-server', 'exec /usr/local/bin/docker-entrypoint.sh redis-server'])(
    'run a script around %s',
    (server) => {
      const script = `echo tuned && ${server} /my.conf --logfile /var/log/r --port $$PORT --requirepass "$$WORD"`;
      const { start, services, ports } = composed(
        `app: { image: redis, command: [/bin/sh, -c, '${script}'], environment: [PORT=7000, WORD=a b], volumes: ['./my.conf:/my.conf'] }`,
      );
      expect([services({}).checkAsProcesses(), ports]).toEqual([[], { app: { port: 7000, protocol: 'redis' } }]);
      expect(services({}).settings?.get('app')?.command.slice(-2)).toEqual(['--requirepass', 'a b']);
      const {
        argv: [program = '', ...words],
        env,
      } = start(app, placement, given);
      expect(
        execFileSync(program, words, { env: { ...env, PATH: `${root}:${process.env['PATH']}` }, encoding: 'utf8' }),
      ).toBe(
        `tuned\n${root}/redis.conf --port 7000 --requirepass a b --bind 198.18.7.10 --dir ${root} --protected-mode no\n`,
      );
    },
  );

  it.each(['sh -c mariadbd', 'mariadbd --datadir=mine'])('leave the start of MariaDB to the command %s', (command) => {
    const { prepare, services } = composed(`app: { image: mariadb, command: ${command} }`);
    expect([services({}).checkAsProcesses(), prepare(app, placement, given)]).toEqual([[], undefined]);
  });

  it('keep the ports and the health check of a MariaDB that the target starts', () => {
    const file = 'app: { image: mariadb, expose: [3307, 4567], healthcheck: { test: a } }';
    expect(composed(file).ports).toEqual({ app: { port: 3306, protocol: 'mysql' } });
    const { ports, services } = composed(file, { commands: { app: './mine.sh' } });
    expect(ports).toEqual({ app: { 'port-3307': { port: 3307 }, 'port-4567': { port: 4567 } } });
    expect(services({}).lives.get('app')?.healthCheck?.argv.at(-1)).toBe('a');
  });

  it('run another program of an image as it is, and not the server', () => {
    const { start, prepare, ports } = composed(
      `app: { image: postgres, command: psql -U postgres -f /a.sql, volumes: ['./a.sql:/a.sql'] }`,
    );
    expect([ports, prepare(app, placement, given)]).toEqual([{}, undefined]);
    expect(start(app, placement, given).argv[2]).toContain(`exec 'psql' '-U' 'postgres' '-f' '${root}/a.sql'`);
  });
});
