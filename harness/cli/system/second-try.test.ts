import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { type Correction, diagnoseRefusals, FailedStart } from '../../targets/index.ts';
import { type SecondTry, secondTryAfter } from './second-try.ts';

let shop = '';
const write = (name: string, text = ''): void => writeFileSync(path.join(shop, name), text);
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
