import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { mailStandIn } from '../stand-ins/definition.ts';
import type { Target } from '../target.ts';
import { type Exposure, exposureOf } from './exposure.ts';
import { application } from './index.ts';

const key = 'a1B2c3D4e5F6g7H8i9J0';
const noEngine = { DOCKER_HOST: 'unix:///out-of-reach-of-the-run', DOCKER_CONTEXT: '' };

function exposureWith(files: Readonly<Record<string, string>>, shell = {}, options = {}): Exposure {
  const directory = mkdtempSync(path.join(tmpdir(), 'seamproof-exposure-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const shop = path.join(directory, 'repository', 'shop');
  for (const [name, text] of Object.entries({ 'README.md': '', '../.git': '', ...files })) {
    mkdirSync(path.dirname(path.join(shop, name)), { recursive: true });
    writeFileSync(path.join(shop, name), text);
  }
  const standIns = {
    'api.pay.example': { routes: {} },
    'api.resend.com': { routes: {} },
    'smtp.example': mailStandIn(),
  };
  const target = { ...application(shop, { start: 'npm start', ...options }), standIns };
  return exposureOf(target as unknown as Target, {}, undefined, shell);
}

describe('without network namespaces', () => {
  it.each([
    'A=postgres://ann:secret@db.example/shop',
    'A=mongodb://a.example:1,b.example:2/shop',
    'A=postgres:///shop',
    'A=postgres://localhost/shop?host=/tmp',
    'A="Server=db.example;Database=shop"',
    'A=file:./dev.db',
    'A=https://hooks.example/T1',
    'NEXT_PUBLIC_API_URL=https://api.example',
    'DB_HOST=db.example',
    'DB_HOST=devbox',
    'DB_PROXY_HOST=db.example',
    `MAPS_API_KEY=${key}`,
    `AUTH_GITHUB_SECRET=${key}`,
  ])('%s is a risk, also if another file hides it, but not if the shell does', (line) => {
    const name = line.split('=')[0] ?? '';
    const files = { '.env': line, '.env.local': `${name}=` };
    expect(exposureWith(files).risks).toMatchObject([{ name }]);
    expect(exposureWith(files, { [name]: 'none' }).risks).toEqual([]);
  });

  it.each([
    ['A=postgres://ann@localhost/shop', { A: 'postgres://ann@localhost:11/shop' }],
    ['A=postgres://[::1]:5432/shop\nB=http://localhost:54321', { A: 'postgres://[::1]:11/shop' }],
    ['DB_HOST=localhost\nDB_PORT=5432', { DB_PORT: '11' }],
    ['A=https://api.pay.example/v1', { A: 'https://localhost:12/v1' }],
    ['SMTP_HOST=smtp.example', { SMTP_HOST: 'localhost', SMTP_PORT: '13' }],
    [`PAY_SECRET_KEY=pa_live_${key}\nPAY_WEBHOOK_SECRET=${key}`, { PAY_SECRET_KEY: 'seamproof' }],
    [`RESEND_API_KEY=${key}`, { RESEND_API_KEY: 're_placeholder' }],
    [`SESSION_SECRET=${key}\nSITE_URL=https://shop.example`, {}],
  ])('%j is no risk, and is replaced by %j', (text, expected) => {
    const exposure = exposureWith({ '.env': text });
    const detours = new Map<number | string, number>().set(5432, 11).set('api.pay.example', 12).set('smtp.example', 13);
    expect([exposure.risks, exposure.variablesFor(detours)]).toEqual([[], { ...expected, ...noEngine }]);
  });

  const hosted = 'A=postgres://db.example/shop';

  it.each(['.env.production', '.env.production.local', 'packages/db/.env', '../.env.local'])(
    '%s counts too',
    (file) => {
      for (const more of ['', `B=\${OF_A_DEPLOYMENT:?}`])
        expect(exposureWith({ [file]: `${hosted}\n${more}` }).risks).toMatchObject([{ name: 'A' }]);
    },
  );

  it.each(['.env.example', '.env.staging', 'node_modules/a/.env', '../../.env'])('%s does not count', (file) => {
    expect(exposureWith({ [file]: hosted }).risks).toEqual([]);
  });

  it.each([{ start: 'node --env-file=.env.staging api.js' }, { prepare: 'npm run migrate' }])(
    'a dotenv file counts if a command names it: %j',
    (options) => {
      const scripts = JSON.stringify({ scripts: { migrate: 'dotenv -e .env.staging -- migrate' } });
      const { risks } = exposureWith({ '.env.staging': hosted, 'package.json': scripts }, {}, options);
      expect(risks).toMatchObject([{ name: 'A' }]);
    },
  );

  it('knows the ports of services that only the shell names', () => {
    const shell = { S3_ENDPOINT: 'http://localhost:9000', PIP_INDEX_URL: 'http://localhost:3141' };
    expect(exposureWith({}, shell).named.filter((port) => port !== 3000)).toEqual([9000]);
  });

  it("empties the shell's credentials, unless they are named", () => {
    const exposure = exposureWith({}, { A_TOKEN: key, B_TOKEN: key }, { mayReach: ['B_TOKEN'] });
    expect(exposure.variablesFor(new Map())).toEqual({ A_TOKEN: '', ...noEngine });
  });

  it("can't replace the key or the port in a script", () => {
    const start = `PAY_KEY=${key} serve -p 4000`;
    expect(exposureWith({ 'package.json': JSON.stringify({ scripts: { start } }) })).toMatchObject({
      risks: [{ name: 'PAY_KEY' }],
      application: { immovable: start },
    });
    expect(exposureWith({}, {}, { start }).application.immovable).toBeUndefined();
  });
});
