import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { type Correction, diagnoseRefusals, FailedStart } from '../../system/index.ts';
import { findApplication } from '../find-application.ts';
import { type SecondTry, secondTryAfter } from './second-try.ts';

let shop = '';
const write = (name: string, text = ''): void => {
  mkdirSync(path.dirname(path.join(shop, name)), { recursive: true });
  writeFileSync(path.join(shop, name), text, { mode: 0o755 });
};
beforeEach(() => {
  shop = mkdtempSync(path.join(tmpdir(), 'seamproof-second-try-'));
});
afterEach(() => rmSync(shop, { recursive: true }));

const after = (correction: Correction | undefined, flags: readonly string[], environment = {}): SecondTry =>
  secondTryAfter(
    new FailedStart('no', '', { role: 'web', ...correction }),
    ['explore', ...flags, '--', 'npm', 'test'],
    environment,
    shop,
  );
const port = (PORT: string): Correction => ({ variables: { PORT }, isSure: true });
const db = { name: 'db', ports: [5432], profiles: ['pg'], isBacking: true };

it.each([
  ['npm start', 'PORT=81 npm start'],
  ['web: DB_PORT=1 PORT=80 npm start', 'web: DB_PORT=1 PORT=81 npm start'],
  ['cd api && npm start', 'export PORT=81; cd api && npm start'],
])('restarts %s at the port that was observed', (given, wanted) => {
  expect(after(port('81'), [`--start=${given}`]).restart?.words).toEqual([
    'explore',
    '--start',
    wanted,
    '--',
    'npm',
    'test',
  ]);
});

it('moves an application only once', () => {
  expect(after(port('82'), [], after(port('81'), []).restart?.environment).restart).toBeUndefined();
});

it('switches on a profile by itself only if no other has the port', () => {
  expect(after(diagnoseRefusals([5432], [db])?.correction, []).restart?.environment).toMatchObject({
    COMPOSE_PROFILES: 'pg',
  });
  expect(after(diagnoseRefusals([5432], [db, { ...db, profiles: ['old'] }])?.correction, [])).toEqual({
    text: '  run       COMPOSE_PROFILES=pg npx harness explore -- npm test\n',
  });
});

it('never overrules --without', () => {
  expect(after(diagnoseRefusals([5432], [{ ...db, profiles: [] }])?.correction, ['--without', 'db,ui'])).toEqual({
    text: '  run       npx harness explore --without ui -- npm test\n',
  });
});

it('has no command for a port that nothing is known about', () => {
  expect(after(diagnoseRefusals([4317], [db])?.correction, ['--start', 'x'])).toEqual({ text: '' });
});

it('names all that a compose project lacks at once', () => {
  write('compose.yaml', 'services: { api: { build: ., ports: ["81:80"] }, playwright: { build: . } }');
  write('package.json', '{ "scripts": { "dev": "node .", "migrate": "knex" } }');
  write('.env.example');
  expect(after({ lacks: 'commands' }, []).text.replace(/\s+/g, ' ')).toContain(
    "run cp .env.example .env npm install npx harness explore --start 'api: PORT=81 npm run dev' --prepare 'npm run migrate' --without playwright -- npm test",
  );
});

it.each([
  ['manage.py', "--prepare 'python3 manage.py migrate'"],
  ['go.mod', 'go build -o bin/server .'],
  ['pom.xml', "--start 'java -jar target/*.jar'"],
  ['README', "--start '<the command that starts it>'"],
])('suggests commands for a project with %s', (file, wanted) => {
  write(file);
  expect(after({ lacks: 'commands' }, []).text).toContain(wanted);
});

it('replaces the command of a Dockerfile that has failed, and applies SQL migrations', () => {
  write('compose.yaml', 'services: { api: { build: ., ports: ["81:81"], environment: { DSN: "postgres://db/a" } } }');
  write('Dockerfile', 'FROM alpine\nWORKDIR /app\nCOPY . .\nCMD ["./enter.sh"]');
  for (const name of ['enter.sh', 'go.mod', 'migrations/1_init.up.sql']) write(name);
  expect(after({ lacks: 'commands' }, []).text).toBe('');
  expect(after({ lacks: 'commands', failed: ['api'] }, []).text).toMatch(
    /--start 'api: PORT=81 bin\/server' --prepare '.*migrations\/\*\.up\.sql .* psql "\$DSN"/,
  );
});

it.each([
  ['npm run up && concurrently -n web,jest "node ." "jest -i"', 'npx jest -i tests/buy.test.js'],
  ['start-server-and-test dev 3000 e2e', 'npx cypress run'],
  ['npm run up && jest tests/api', 'npx jest tests/api'],
  ['npm run up && ./check', 'npm test'],
  ['jest', 'npm test'],
])('leaves Docker and the server out of the script %s', (test, wanted) => {
  const up = 'docker compose -f ./ops/dev.yaml up -d';
  write('package.json', JSON.stringify({ scripts: { up, test, dev: 'npm run up && node .', e2e: 'cypress run' } }));
  write('ops/dev.yaml', 'services: { mail: { image: sj26/mailcatcher } }');
  write('tests/add.test.js', 'api.post()');
  write('tests/buy.test.js', 'api.post(); fetch(url, { method: "PUT" })');
  expect(after({ lacks: 'commands' }, []).text).toContain(`--start 'COMPOSE_FILE=ops/dev.yaml node .' -- ${wanted}\n`);
});

it('reads the compose file that --start names, and refuses a missing one', () => {
  const given = { start: 'COMPOSE_FILE=ops/dev.yaml node .' };
  expect(() => findApplication(shop, given)).toThrow('ops/dev.yaml');
  write('ops/dev.yaml', 'services: { cache: { image: redis } }');
  expect(findApplication(shop, given)?.plan.join()).toContain('a fresh redis');
});

it("reads all files in the shell's COMPOSE_FILE, which are relative to the working directory", () => {
  write('ops/base.yaml', 'services: { cache: { image: redis } }');
  write('ops/dev.yaml', 'services: { db: { image: postgres } }');
  vi.stubEnv('COMPOSE_FILE', 'ops/base.yaml:ops/dev.yaml');
  const cwd = vi.spyOn(process, 'cwd').mockReturnValue(shop);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    cwd.mockRestore();
  });
  expect(findApplication(shop, { start: 'node .' })?.plan.join()).toMatch(/redis.*postgres/);
});

it('suggests its own program for each service of a Go module', () => {
  write('compose.yaml', 'services: { api: { build: ., ports: ["81:81"] }, relay: { build: ., ports: ["82:82"] } }');
  for (const name of ['go.mod', 'cmd/api/main.go', 'cmd/relay/main.go']) write(name);
  expect(after({ lacks: 'commands' }, []).text).toMatch(/-o bin\/relay \.\/cmd\/relay.*'relay: PORT=82 bin\/relay'/s);
});

it.each([
  ['pom.xml', 'org.springframework.boot', 'java -Dserver.port=81 -jar target/*.jar'],
  ['pom.xml', '', 'PORT=81 java -jar target/*.jar'],
  ['manage.py', '', 'python3 manage.py runserver 81 --noreload'],
  ['main.py', 'FastAPI()', 'python3 -m uvicorn main:app --port 81'],
])("suggests the framework's own setting for the port: %s %s", (file, text, start) => {
  write('compose.yaml', 'services: { api: { build: ., ports: ["81:80"] } }');
  write(file, text);
  expect(after({ lacks: 'commands' }, []).text).toContain(`--start 'api: ${start}'`);
});

it('suggests only the build if the Dockerfile can start its result', () => {
  write('compose.yaml', 'services: { api: { build: ., ports: ["81:80"] }, jobs: { build: . } }');
  write('pom.xml');
  const stages = ['FROM a', 'WORKDIR /src', 'COPY pom.xml .', 'RUN mvn package', 'FROM b'];
  write('Dockerfile', [...stages, 'COPY --from=0 /src/target/a.jar a.jar', 'CMD node a.jar'].join('\n'));
  expect(after({ lacks: 'commands' }, []).text).toMatch(
    / run +\(cd \S+ && mvn package\)\n +npx harness explore -- npm test\n$/,
  );
});
