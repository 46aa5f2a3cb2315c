import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { exposureOf } from './exposure.ts';
import { application } from './index.ts';
import { planOf } from './plan.ts';
import { findPlaywrightConfig } from './playwright.ts';
import { processesOf } from './processes.ts';
import { freshStores } from './stores.ts';
import { surveyApplication } from './survey.ts';

function projectWith(files: Readonly<Record<string, string>>): string {
  const directory = mkdtempSync(path.join(tmpdir(), 'seamproof-application-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(directory, name)), { recursive: true });
    writeFileSync(path.join(directory, name), text);
  }
  return directory;
}

const compose = 'compose.yaml';
const db = 'db: { image: postgres, ports: ["5433:5432"] }';

describe('the plan of an application', () => {
  it('does not hide the BROWSER of a dotenv file', () => {
    const given = (text: string) => planOf(projectWith({ '.env': text }), { start: 'serve' })?.web.variables['BROWSER'];
    expect([given(''), given('BROWSER=firefox')]).toEqual(['none', undefined]);
  });

  it('has the lines of the Procfile, the services, and a store for each other URL', () => {
    const directory = projectWith({
      [compose]: `services: { ${db}, admin: { image: adminer, ports: ["8080:8080"] } }`,
      Procfile: 'release: bin/migrate\nweb: bin/serve -p 4000\n# old: x\nworker: node --watch jobs.js\ncss: bin/css',
      '.env': 'A=postgres://localhost:5433/shop\nB=redis://127.0.0.1:6390\nC=postgres://ann:secret@db.example/shop',
    });
    expect(surveyApplication(directory, { compose })?.plan.map((line) => line.replace(/ +/g, ' '))).toEqual([
      'web bin/serve -p 4000 (Procfile) localhost:4000',
      'worker node --watch jobs.js (Procfile)',
      'redis a fresh redis (B) localhost:6390',
      'db a fresh postgres (compose.yaml) localhost:5433',
      'prepared by: bin/migrate',
      'left out: css (it builds assets)',
      'left out: admin',
      expect.stringMatching(/^out of reach: the store of C;/),
    ]);
  });

  it.each(['api: { build: ., ports: [80] }', 'api: { image: gitea/gitea, ports: [80] }', 'worker: { build: . }'])(
    'is not made beside the service %s',
    (service) => {
      const directory = projectWith({ [compose]: `services: { ${db}, ${service} }`, Procfile: 'web: bin/serve' });
      expect(surveyApplication(directory, { compose })).toBeUndefined();
    },
  );

  it.each([
    ['npm run dev', 3100],
    ['PORT=4000 npm run dev', 4000],
    ['pg_isready -p 5432 && gunicorn -b :9000 shop', 9000],
    ['DATABASE_URL=postgres://localhost:5432/shop python manage.py runserver', 8000],
  ])('finds the port of %s', (start, port) => {
    const directory = projectWith({ 'package.json': '{ "scripts": { "dev": "next dev --port 3100" } }' });
    expect(processesOf(directory, { start })?.web.port).toBe(port);
  });

  it('makes one server with all the databases of a port', () => {
    const sets = [{ A: 'postgresql+psycopg://ann@localhost/dev' }, { A: 'postgres://ann@127.0.0.1:5432/test' }];
    expect(freshStores(sets, { ports: [], names: [] })).toMatchObject([
      { name: 'db', script: expect.stringContaining("createdb -- 'test'") },
    ]);
  });

  it('follows `wait` and `timeout` of a webServer, and refuses a named group', () => {
    const waitingFor = (pattern: RegExp) => {
      const servers = `{ command: 'a', port: 3000 }, { command: 'b', wait: { stdout: ${pattern} }, timeout: 300000 }`;
      return application(projectWith({ 'e2e.js': `export default { webServer: [${servers}] }` }), {
        playwright: 'e2e.js',
      });
    };
    expect(waitingFor(/up/i)).toMatchObject({ ready: { 'app-2': /up/i }, readyWithinMs: 300_000 });
    expect(() => waitingFor(/at (?<port>.+)/)).toThrow(/named group/);
  }, 60_000);

  it('takes the configuration of Playwright that a script names', () => {
    const scripts = '{ "scripts": { "e2e": "playwright test -c e2e.js" } }';
    const directory = projectWith({ 'package.json': scripts, 'e2e.js': '1', 'playwright.config.js': '1' });
    expect(findPlaywrightConfig(directory, ['npm', 'run', 'e2e'])).toBe(path.join(directory, 'e2e.js'));
  });
});

describe('the servers of an application', () => {
  const start = 'cd api && serve';
  const databases = `
base: &base
  adapter: postgresql
  port: <%= ENV.fetch("SHOP_PORT") { 5440 } %>
development: { primary: { <<: *base, database: shop } }
production: { adapter: mysql2, host: 127.0.0.1 }`;

  it.each<[Record<string, string>, RegExp]>([
    [{ '.env': 'DB_CONNECTION=mysql\nDB_HOST=127.0.0.1\nDB_USERNAME=ann\nDB_PASSWORD=a@b' }, /3306.*"ann".*"a@b"/],
    [{ '.env': 'DB_HOST=localhost', '.env.local': 'DB_PORT=5433\nDB_NAME=shop' }, /5433:5432.*"shop"/],
    [{ '.env': 'DB_HOST=localhost', 'requirements.txt': 'psycopg2-binary' }, /5432:5432/],
    [{ 'api/.env': 'POSTGRES_USER=ann\nPOSTGRES_DB=shop' }, /"ann".*"shop"/],
    [{ '.env': 'DATABASE_URL=postgres:///shop' }, /5432:5432.*"shop"/],
    [{ '.env': 'REDIS_HOST=127.0.0.1\nREDIS_PASSWORD=null' }, /6379:6379"\]\}/],
    [{ 'config/database.yml': databases }, /5440:5432.*"shop"/],
    [{ Gemfile: 'gem "sidekiq"' }, /6379:6379/],
    [{ Gemfile: 'gem "sidekiq"', '.env': 'JOBS=redis://localhost:6390' }, /6390:6379/],
  ])('are one fresh store for %j', (files, expected) => {
    const stores = planOf(projectWith(files), { start })?.stores;
    expect(stores?.map(({ keys }) => JSON.stringify(keys))).toEqual([expect.stringMatching(expected)]);
  });

  it.each<Record<string, string>>([
    { '.env': 'DB_CONNECTION=sqlite\nDB_HOST=127.0.0.1\nDB_PORT=3306' },
    { '.env': 'POSTGRES_HOST=db.example\nPOSTGRES_DB=shop' },
    { Gemfile: 'gem "redis"\n# gem "sidekiq"\ngem "bullet"' },
    { '.env': 'POSTGRES_DB=shop', [compose]: `services: { ${db} }` },
  ])('are no fresh store for %j', (files) => {
    expect(planOf(projectWith(files), { start, ...(compose in files && { compose }) })?.stores).toEqual([]);
  });

  it('include those of a dotenv file that a command names', () => {
    const directory = projectWith({ 'config/local.env': 'A=redis://localhost:6390' });
    expect(planOf(directory, { start: '. config/local.env; serve' })?.stores).toMatchObject([{ source: 'A' }]);
  });

  it('are called over TCP where PostgreSQL has no host', () => {
    const plan = planOf(projectWith({ 'config/database.yml': databases }), { start, prepare: 'migrate' });
    expect([plan?.web, plan?.prepare].map((one) => one?.variables['PGHOST'])).toEqual(['127.0.0.1', '127.0.0.1']);
  });

  it.each([
    ['DATABASE_URL=postgres://ann@localhost:5433/shop', undefined],
    ['POSTGRES_HOST=localhost', undefined],
    ['A=postgres://localhost/shop\nB=postgres://ann@/jobs', '127.0.0.1'],
    ['WAREHOUSE=postgres://db.example/all', '127.0.0.1'],
  ])('get PGHOST only where no host is configured, as for a bare psql: %j', (dotenv, expected) => {
    const directory = projectWith({
      '.env': dotenv,
      'migrate.sh': 'psql -f schema.sql',
      [compose]: `services: { ${db} }`,
    });
    const plan = planOf(directory, { start, compose, prepare: 'sh migrate.sh' });
    expect([plan?.web, plan?.prepare].map((one) => one?.variables['PGHOST'])).toEqual([expected, '127.0.0.1']);
  });

  it.each([
    ['make migrate', { Makefile: 'migrate:\n\tpsql -f schema.sql' }],
    ['make -C db', { 'db/Makefile': 'all:\n\t./load', 'db/load': 'psql' }],
    ['bin/setup', { 'bin/setup': '# Usage: bin/setup\n"$(dirname "$0")/db.sh"', 'bin/db.sh': 'createdb shop' }],
    ['cd db && sh load.sh', { 'db/load.sh': 'psql' }],
    ['node setup.mjs', { 'setup.mjs': "execSync('psql -f schema.sql')" }],
  ])('get PGHOST beside a URL if `%s` leads to a tool of PostgreSQL', (prepare, files) => {
    const directory = projectWith({ '.env': 'DATABASE_URL=postgres://localhost/shop', ...files });
    const plan = planOf(directory, { start, prepare });
    expect([plan?.web, plan?.prepare].map((one) => one?.variables['PGHOST'])).toEqual([undefined, '127.0.0.1']);
  });

  it('are called over TCP where Rails has MySQL on localhost, unless a URL names it', () => {
    const files = { 'config/database.yml': 'development: { adapter: mysql2, host: localhost, database: shop }' };
    const urlWith = (more = {}) => planOf(projectWith({ ...files, ...more }), { start })?.web.variables['DATABASE_URL'];
    expect(urlWith()).toBe('mysql2://127.0.0.1');
    expect(urlWith({ '.env': 'DATABASE_URL=mysql2://127.0.0.1/own' })).not.toBe('mysql2://127.0.0.1');
  });

  it('are a risk without namespaces if database.yml names a host', () => {
    const directory = projectWith({ 'config/database.yml': 'development: { adapter: postgresql, host: db.example }' });
    const { risks } = exposureOf(application(directory, { start }) as never, {}, undefined, {});
    expect(risks).toMatchObject([{ name: 'config/database.yml' }]);
  });

  it('include a stand-in for mail on localhost', () => {
    const directory = projectWith({ '.env': 'MAIL_HOST=127.0.0.1\nMAIL_PORT=2525' });
    expect(surveyApplication(directory, { start })?.outside).toMatchObject([{ host: 'local-mail', isMail: true }]);
    const web = application(directory, { start }).project.hostsOf?.({}).get('web');
    expect(web?.loopback).toContainEqual(expect.objectContaining({ port: 2525, to: 'local-mail' }));
  });

  it('may be a file of SQLite outside the project, since the view is private there too', () => {
    const database = 'SQLite format 3\0'.padEnd(512);
    const directory = projectWith({ 'shop.db': database, 'api/.env': 'SHOP_DB=sqlite:///../shop.db' });
    const files = application(directory, { start }).project.filesOf?.({});
    expect(files).toMatchObject({ arePrivate: true, writable: [directory] });
    expect(() => application(path.join(directory, 'api'), { start: 'serve' })).not.toThrow();
  });

  it.each(['web', 'api'])('lack the service %s at its port, its gateway and its tests, but not its worker', (name) => {
    const behind = `{ build: ., depends_on: [${name}] }`;
    const services = `${name}: { build: ., ports: ["3000:80"] }, gate: { image: traefik }, e2e: ${behind}, jobs: ${behind}`;
    const target = application(projectWith({ [compose]: `services: { ${db}, ${services} }` }), { compose, start });
    const { lives } = target.services({});
    expect([...lives.keys()]).toEqual(['db', 'jobs', 'web']);
    expect(lives.get('jobs')?.dependsOn.size).toBe(0);
    expect(target.project.without).toEqual([name, 'gate', 'e2e']);
  });
});

describe('application', () => {
  it('leads localhost to the stores, and only for its own commands', () => {
    const directory = projectWith({ [compose]: `services: { ${db} }` });
    const hosts = application(directory, { compose, start: 'serve' }).project.hostsOf?.({});
    expect(hosts?.get('web')?.loopback).toContainEqual({ host: '127.0.0.1', port: 5433, to: 'db', target: 5432 });
    expect(hosts?.get('db')?.loopback).toBeUndefined();
  });
});
