import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import type { Checker } from '../../checkers/index.ts';
import { noEvidence } from '../../core/evidence/run.ts';
import { Secrets } from '../../core/secrets/index.ts';
import type { ReportInput } from '../../reports/index.ts';
import { temporaryDirectory } from '../../tests/test-support/whole-run.ts';
import { resolveForTest } from '../config/test-support/index.ts';
import { application } from '../system/application/index.ts';
import { compose } from '../system/index.ts';
import { readTraffic } from './gather/traffic.ts';
import { writeBeginning } from './judge/cut-off.ts';
import type { PreparedRun } from './prepare/index.ts';
import { maskedResults, secretsOf } from './secrets.ts';
import { maskedSettings, realSettings } from './stored/unmasked.ts';

const directory = temporaryDirectory();
afterAll(() => directory.remove());
const file = (name: string): string => path.join(directory.path, name);

it('knows the variables and commands of services, and all of `.env`', () => {
  writeFileSync(file('.env'), 'STRIPE_KEY=Stripe-1234\nMAIL_TOKEN=Mail-1234\nREGION=Europe-1234');
  writeFileSync(
    file('compose.yaml'),
    'services: { api: { image: a, command: serve --password Flag-1234, environment: [PAY_KEY=$STRIPE_KEY] } }',
  );
  const { project, services } = compose(file('compose.yaml'));
  expect(secretsOf(resolveForTest(), { project, services }).shown('Stripe-1234 Mail-1234 Flag-1234 Europe-1234')).toBe(
    '***PAY_KEY*** ***MAIL_TOKEN*** ***api*** Europe-1234',
  );
});

it('knows the other dotenv files that commands may read', () => {
  mkdirSync(file('shop'));
  writeFileSync(file('shop/.env.local'), 'MAPS_KEY=Local-1234');
  writeFileSync(file('shop/seed.env'), 'DB_PASSWORD=Named-1234');
  writeFileSync(file('shop/compose.yaml'), 'services: { db: { image: postgres }, api: { image: a } }');
  const { project } = compose(file('shop/compose.yaml'), { prepare: 'node --env-file=seed.env seed.js' });
  expect(secretsOf(resolveForTest(), { project }).shown('Local-1234 Named-1234')).toBe(
    '***MAPS_KEY*** ***DB_PASSWORD***',
  );
});

it("stores none of an application's dotenv files with its target", () => {
  mkdirSync(file('site'));
  writeFileSync(file('site/.env.production'), 'UNUSUAL_NAME=Production-1234');
  const target = { ...application(file('site'), { start: 'node server.js' }), nodes: () => [] };
  const config = resolveForTest();
  writeBeginning(file('site'), { config, target, secrets: new Secrets() } as unknown as PreparedRun, '');
  const begun = readFileSync(file('site/begun.json'), 'utf8');
  expect([begun.includes('node server.js'), begun.includes('Production-1234')]).toEqual([true, false]);
});

it('gives checkers the traffic as it was sent, and reports as it is stored', async () => {
  const secrets = new Secrets();
  const sent = ['/lock?token=one', '/lock?token=two'].map((one) => ({ path: one }));
  writeFileSync(file('traffic.jsonl'), sent.map((one) => `${JSON.stringify(secrets.stored(one))}\n`).join(''));
  const checkers = [{ reads: (record) => !record.path.includes('*') } as Checker];
  const traffic = await readTraffic(file('traffic.jsonl'), { checkers }, { nodes: [] }, { secrets });
  expect(traffic.map((record) => record.path)).toEqual(['/lock?token=one', '/lock?token=two']);
  const results = { verdict: {}, run: {}, evidence: { ...noEvidence, traffic } } as unknown as ReportInput;
  expect(maskedResults(results, secrets).evidence.traffic).toEqual([
    { path: '/lock?token=***1***' },
    { path: '/lock?token=***2***' },
  ]);
});

it('runs again with the real settings, and never with masks', () => {
  const run = file('run');
  mkdirSync(run);
  const given = { config: { ...resolveForTest(), reset: 'psql postgres://shop:pw@db' } };
  const stored = maskedSettings(run, given);
  expect(stored.config.reset).toBe('psql postgres://shop:***@db');
  expect(realSettings(run, stored)).toEqual(given);
  expect(readFileSync(path.join(run, 'data/.settings.json'), 'utf8')).toContain(':pw@');
  rmSync(path.join(run, 'data'), { recursive: true });
  expect(() => realSettings(run, stored)).toThrow('have a secret, which is masked');
});
