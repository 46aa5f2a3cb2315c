import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { temporaryDirectory } from '../../../tests/test-support/whole-run.ts';
import { planOf } from './plan.ts';
import { surveyApplication } from './survey.ts';

function projectWith(files: Readonly<Record<string, string | Buffer>>): string {
  const directory = temporaryDirectory();
  onTestFinished(() => directory.remove());
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(directory.path, name)), { recursive: true });
    writeFileSync(path.join(directory.path, name), content);
  }
  return directory.path;
}

const url = 'redis://localhost:6390';
const procfile = 'Procfile';

describe('a command of --start', () => {
  it.each<Record<string, string>>([
    { '.env': 'SKIP_PAYMENTS= # set it to work offline' },
    { '.env': 'SKIP_PAYMENTS=yes' },
    { '.env': 'ADMIN_PASSWORD="pa$sword1"' },
    { '.env': 'ADMIN_PASSWORD=password#1' },
    { '.env': `JOBS=${url}`, '.env.e2e': 'JOBS=' },
    { '.env': `JOBS=${url}`, 'apps/web/.env': 'JOBS=' },
    { '.env': `JOBS=${url}`, 'settings/local': 'JOBS=' },
  ])('is left to read %j by itself', (files) => {
    const plan = planOf(projectWith(files), { start: 'node --env-file=settings/local web.js', prepare: 'migrate' });
    expect(plan?.web.variables).toEqual({ BROWSER: 'none', PORT: '3000' });
  });

  it('gets addresses and keys', () => {
    const directory = projectWith({ '.env': `JOBS=${url} # ours\r\nPAY_KEY="a#b"`, '.env.example': 'JOBS=' });
    expect(planOf(directory, { start: 'serve' })?.web.variables).toEqual({
      BROWSER: 'none',
      JOBS: url,
      PAY_KEY: 'a#b',
      PORT: '3000',
    });
  });

  it.each([
    'npm run dev -w apps/web',
    'npm --prefix ./apps/web run dev',
    'pnpm --filter web... dev',
    'yarn workspace @shop/web dev',
    'cd apps/web && npm run dev',
    'turbo run dev',
    'pnpm -r dev',
  ])('has the store and the port of the workspace that `%s` starts', (dev) => {
    const directory = projectWith({
      'package.json': JSON.stringify({ scripts: { dev } }),
      'apps/web/package.json': '{ "name": "@shop/web", "scripts": { "dev": "node --env-file=.env.dev web.js" } }',
      'apps/web/.env': `JOBS=${url}`,
      'apps/web/.env.dev': 'PORT=4100',
      'apps/other/.env': 'OTHER=redis://localhost:6391',
    });
    expect(planOf(directory, { start: 'npm run dev' })).toMatchObject({
      stores: [{ source: 'JOBS' }],
      web: { port: 4100 },
    });
  });
});

describe('the lines of a Procfile', () => {
  it('get all of .env', () => {
    const directory = projectWith({ Procfile: 'web: serve', '.env': `A= # no\nB="pa$sword"\nC=\${B}1\nD='$B'` });
    expect(planOf(directory, { procfile })?.web.variables).toMatchObject({
      A: '',
      B: 'pa$sword',
      C: 'pa$sword1',
      D: '$B',
    });
  });

  it('have a PORT each', () => {
    const Procfile = 'web: serve\nadmin: admin --port $PORT\nworker: jobs\napi: api -p 5200';
    const plan = planOf(projectWith({ Procfile, '.env': 'PORT=5000' }), { procfile });
    expect(plan?.processes.map(({ port }) => port)).toEqual([5000, 5100, undefined, 5200]);
    expect(plan?.processes.map(({ variables }) => variables['PORT'])).toEqual(['5000', '5100', '5300', '5200']);
  });
});

it.each([
  ['.env', /\.env has 782 KiB, and the limit is 128 KiB/, 'V=x\n'.repeat(200_000)],
  ['.env.local', /\.env\.local is in UTF-16/, Buffer.from('\uFEFFA=1', 'utf16le')],
  ['package.json', /package\.json has 2048 KiB, and the limit is 1024 KiB/, ' '.repeat(2 ** 21)],
  ['Procfile', /Procfile has 2048 KiB/, '#'.repeat(2 ** 21)],
  ['Procfile', /Procfile is in UTF-16/, Buffer.from('web: serve', 'utf16le')],
  ['Procfile', /line 4 of Procfile/, 'web: serve\n\n# jobs\nworker bin/jobs'],
  ['Procfile', /line 2 of Procfile/, 'web: serve\nworker:'],
])('refuses an unusable %s: %s', (name, message, content) => {
  expect(() => surveyApplication(projectWith({ Procfile: 'web: serve', [name]: content }), {})).toThrow(message);
});
