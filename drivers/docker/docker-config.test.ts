/** What `docker` has stored for this user: the engine of its context, and logins to registries. */
import { createHash } from 'node:crypto';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Environment } from './docker-config.ts';
import { connectEngine } from './engine.ts';
import { engineAddress } from './engine-address.ts';
import { ensureNodeImage } from './image.ts';
import { registryLogin } from './registry-login.ts';

let directory = '';
let environment: Environment = {};
beforeEach(() => {
  directory = mkdtempSync(path.join(tmpdir(), 'seamproof-docker-config-'));
  environment = { DOCKER_CONFIG: directory, PATH: `${directory}:${process.env['PATH']}` };
});
afterEach(() => {
  rmSync(directory, { recursive: true });
});

const configure = (config: object): void => writeFileSync(path.join(directory, 'config.json'), JSON.stringify(config));

describe('the engine', () => {
  beforeEach(() => {
    for (const name of ['one', 'two']) {
      const context = path.join(directory, 'contexts/meta', createHash('sha256').update(name).digest('hex'));
      mkdirSync(context, { recursive: true });
      writeFileSync(
        path.join(context, 'meta.json'),
        JSON.stringify({
          Name: name,
          Metadata: {},
          Endpoints: { docker: { Host: `unix:///${name}.sock`, SkipTLSVerify: false } },
        }),
      );
    }
  });

  it('is the one of DOCKER_HOST, else of DOCKER_CONTEXT, else of `docker context use`', () => {
    configure({ currentContext: 'one' });
    expect(engineAddress({ ...environment, DOCKER_HOST: 'tcp://127.0.0.1:2375', DOCKER_CONTEXT: 'two' })).toBe(
      'tcp://127.0.0.1:2375',
    );
    expect(engineAddress({ ...environment, DOCKER_CONTEXT: 'two' })).toBe('unix:///two.sock');
    expect(engineAddress(environment)).toBe('unix:///one.sock');
    expect(engineAddress({ ...environment, DOCKER_CONTEXT: 'default' })).toMatch(/docker\.sock$/);
  });

  it('is at one of the usual sockets if nothing was chosen', () => {
    expect(engineAddress(environment)).toMatch(/^unix:.*docker\.sock$/);
  });

  it('is not guessed when the context does not exist', () => {
    expect(() => engineAddress({ ...environment, DOCKER_CONTEXT: 'three' })).toThrow(
      'the docker context three does not exist',
    );
  });
});

describe('the login to a registry', () => {
  const auth = Buffer.from('ada:pass:word').toString('base64');
  const login = { username: 'ada', password: 'pass:word' };

  it.each([
    ['registry.example.org/team/node:22', { 'registry.example.org': { auth } }, login],
    ['registry.example.org/team/node:22', { 'https://registry.example.org/v1/': { auth } }, login],
    ['localhost:5000/node', { 'localhost:5000': { identitytoken: 'a-token' } }, { identitytoken: 'a-token' }],
    ['node:22', { 'https://index.docker.io/v1/': { auth } }, login],
    ['docker.io/team/node', { 'https://index.docker.io/v1/': { auth } }, login],
    ['team/node', { 'registry.example.org': { auth } }, undefined],
  ])('for %s is found among %j', (image, auths, expected) => {
    configure({ auths });
    expect(registryLogin(image, environment)).toEqual(expected);
  });

  it('comes from a credential helper, if there is one', () => {
    const helper = path.join(directory, 'docker-credential-vault');
    writeFileSync(
      helper,
      `#!/bin/sh
read registry
case "$1 $registry" in
  'get private.example.org') echo '{"ServerURL":"private.example.org","Username":"ada","Secret":"pass:word"}';;
  'get token.example.org') echo '{"ServerURL":"token.example.org","Username":"<token>","Secret":"a-token"}';;
  *) echo 'credentials not found in native keychain'; exit 1;;
esac
`,
    );
    chmodSync(helper, 0o755);
    configure({ credsStore: 'vault', credHelpers: { 'broken.example.org': 'missing' } });
    const of = (registry: string) => registryLogin(`${registry}/node`, environment);
    expect([of('private.example.org'), of('token.example.org'), of('other.example.org')]).toEqual([
      login,
      { identitytoken: 'a-token' },
      undefined,
    ]);
    expect(() => of('broken.example.org')).toThrow('docker-credential-missing gave no login for broken.example.org');
  });

  it('is sent to the engine with a pull', async () => {
    configure({ auths: { 'registry.example.org': { auth } } });
    vi.stubEnv('DOCKER_CONFIG', directory);
    onTestFinished(() => void vi.unstubAllEnvs());
    const logins: unknown[] = [];
    const engine = createServer((request, response) => {
      const { 'x-registry-auth': header } = request.headers;
      if (request.url?.startsWith('/images/create'))
        logins.push(JSON.parse(Buffer.from(String(header), 'base64').toString()));
      const answers = { '/version': { Version: '28.0.0', ApiVersion: '1.50', Os: 'linux' }, '/info': {} };
      const answer = Object.entries(answers).find(([end]) => request.url?.endsWith(end))?.[1];
      response
        .writeHead(answer === undefined ? 404 : 200, { 'content-type': 'application/json' })
        .end(JSON.stringify(answer ?? {}));
    });
    const socket = path.join(directory, 'engine.sock');
    await new Promise<void>((resolve) => engine.listen(socket, resolve));
    onTestFinished(() => void engine.close());
    const options = { files: [], base: 'registry.example.org/node:22', note: () => undefined };
    await expect(ensureNodeImage(await connectEngine(`unix://${socket}`), options)).rejects.toThrow(
      'could not be pulled',
    );
    expect(logins).toEqual([login]);
  });
});
