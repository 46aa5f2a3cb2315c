import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { issueCertificate } from '../../../proxy/index.ts';
import { identities } from './tls.ts';

test("a port's key is taken only if it is there and belongs to its certificate", async () => {
  const directory = mkdtempSync(path.join(tmpdir(), 'seamproof-tls-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = (name: string, text: string): string => {
    writeFileSync(path.join(directory, name), text);
    return path.join(directory, name);
  };
  const { key, cert, ca } = await issueCertificate(['db-1']);
  const paths = { key: file('key', key), cert: file('cert', cert) };
  expect(identities()({ tls: paths })).toEqual({ key, cert });
  for (const wrong of [{ cert: file('ca', ca) }, { key: file('empty', '') }, { key: path.join(directory, 'none') }])
    expect(() => identities()({ tls: { ...paths, ...wrong } })).toThrow("TLS can't be opened with the key");
});

test('TLS stays closed without a key, and nodes that run already get no certificate', () => {
  expect(identities()({ tls: true })).toBeUndefined();
  expect(() => identities()({ tls: 'run' })).toThrow("can't give a certificate to attached nodes");
});
