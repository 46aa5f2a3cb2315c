import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { StartOptions } from '../definition.ts';
import type { NodePlacement } from '../target.ts';
import { type ComposeOptions, compose } from './index.ts';
import { interpolate } from './variables.ts';

const root = mkdtempSync(path.join(tmpdir(), 'seamproof compose '));
afterAll(() => rmSync(root, { recursive: true }));

function composed(text: string, options?: ComposeOptions, beside: Readonly<Record<string, string>> = {}) {
  const directory = mkdtempSync(path.join(root, 'project'));
  for (const [name, content] of Object.entries({ 'compose.yaml': text, ...beside })) {
    mkdirSync(path.dirname(path.join(directory, name)), { recursive: true });
    writeFileSync(path.join(directory, name), content);
  }
  return { directory, ...compose(path.join(directory, 'compose.yaml'), options) };
}

const placement = { host: '198.18.7.10', dataDirectory: root, hostOf: (node: string) => node } as NodePlacement;
const given = (targetOptions = {}) => ({ targetOptions }) as StartOptions;
const app = { name: 'app', role: 'app' };

/** What the command of the service `app` prints. */
function printedBy({ start }: ReturnType<typeof composed>, targetOptions = {}): string {
  const { argv, env } = start(app, placement, given(targetOptions));
  return execFileSync(argv[0] ?? '', argv.slice(1), {
    env: { PATH: process.env['PATH'], ...env },
    encoding: 'utf8',
  }).trim();
}

describe('the services of a compose file', () => {
  it('are nodes, each after those that it depends on, without those that are not started', () => {
    const { nodes } = composed(
      `services:
        api: { depends_on: { db: { condition: service_healthy } } }
        debug: { profiles: [debug] }
        grafana: {}
        db: { depends_on: [disk] }
        disk: { profiles: [storage] }`,
      { without: ['grafana'] },
    );
    expect((nodes as () => unknown)()).toEqual(['disk', 'db', 'api'].map((name) => ({ name, role: name })));
  });

  it('are as many nodes as they have replicas', () => {
    const { nodes } = composed('services: { a: { scale: 0 }, b: { deploy: { replicas: 2 } } }');
    expect((nodes as () => unknown)()).toEqual(['b-1', 'b-2'].map((name) => ({ name, role: 'b' })));
  });

  it('get replicas by an option, which share the name, while a published port leads to the first', () => {
    const { project } = composed('services: { api: { ports: ["81:80"] } }', { replicas: { api: 2 } });
    expect(
      [...(project.hostsOf?.({}) ?? [])].map(([node, { aliases, published }]) => [node, aliases, published.length]),
    ).toEqual([
      ['api-1', ['api'], 1],
      ['api-2', ['api'], 0],
    ]);
  });

  it.each([
    ['the same settings', 'b: { build: ., command: x }', 'a'],
    ['another variable', 'b: { build: ., command: x, environment: [ROLE=b] }', undefined],
    ['a caller of its own', 'b: { build: ., command: x }, c: { environment: [URL=http://b] }', undefined],
  ])('are twins or not with %s', (_, others, twin) =>
    expect(
      composed(`services: { a: { build: ., command: x }, ${others} }`).services({}).settings?.get('b')?.twinOf,
    ).toBe(twin),
  );

  it.each([
    ['workers', 'image: node, command: x', 'image: node, command: x', 'a'],
    ['workers of two images', 'image: node, command: x', 'image: python, command: x', undefined],
    ['stores', 'image: redis, command: redis-server', 'image: redis, command: redis-server', undefined],
    ['servers', 'image: any, command: x, expose: [80]', 'image: any, command: x, expose: [80]', undefined],
  ])('are twins or not as %s without a build', (_, a, b, twin) =>
    expect(composed(`services: { a: { ${a} }, b: { ${b} } }`).services({}).settings?.get('b')?.twinOf).toBe(twin),
  );

  it('come from a file and its override, or from just the files of a list', () => {
    const beside = { 'compose.override.yml': '', 'ci.yaml': 'services: { app: { command: echo ci } }' };
    const { directory, project } = composed('services: { app: { command: echo base } }', {}, beside);
    const [main = '', override, ci = ''] = ['compose.yaml', ...Object.keys(beside)].map((name) =>
      path.join(directory, name),
    );
    expect(project.files).toEqual([main, override]);
    expect(compose(ci).project.files).toEqual([ci]);
    expect(printedBy({ directory, ...compose([main, ci]) })).toBe('ci');
  });

  it('have the profiles of the option, else of COMPOSE_PROFILES', () => {
    const profilesOf = (options: ComposeOptions) =>
      composed('services: { app: {} }', options, { '.env': 'COMPOSE_PROFILES=a,b' }).project.profiles;
    expect([profilesOf({}), profilesOf({ profiles: ['c'] })]).toEqual([['a', 'b'], ['c']]);
  });

  it("keep the rest of the working directory's .env if that names a file in another folder", () => {
    const { directory } = composed('services: {}', undefined, {
      '.env': 'COMPOSE_FILE=docker/compose.yaml\nCOMPOSE_PROFILES=jobs\nA=root',
      'docker/.env': 'A=inner\nB=inner',
      'ci.env': 'COMPOSE_FILE=docker/compose.yaml\nCOMPOSE_PROFILES=jobs\nA=ci',
      'docker/compose.yaml': 'services: { app: { profiles: [jobs], command: echo $A $B } }',
    });
    const cwd = vi.spyOn(process, 'cwd').mockReturnValue(directory);
    onTestFinished(() => {
      cwd.mockRestore();
      vi.unstubAllEnvs();
    });
    const printed = (): string => printedBy({ directory, ...compose('docker/compose.yaml') });
    expect(printed()).toBe('root inner');
    vi.stubEnv('COMPOSE_ENV_FILES', 'ci.env');
    expect(printed()).toBe('ci');
    vi.stubEnv('COMPOSE_ENV_FILES', 'none.env');
    expect(printed).toThrow(/COMPOSE_ENV_FILES names .*none\.env, which doesn't exist/);
  });

  it.each([
    ['restart: "no"', undefined],
    ['restart: unless-stopped', { afterSuccess: true, attemptsMax: Number.POSITIVE_INFINITY }],
    ['restart: "on-failure:3"', { afterSuccess: false, attemptsMax: 3 }],
    ['deploy: { restart_policy: { max_attempts: 2 } }', { afterSuccess: true, attemptsMax: 2 }],
  ])('have a restart policy: %s', (keys, policy) => {
    expect(composed(`services: { app: { ${keys} } }`).services({}).lives.get('app')?.restart).toEqual(policy);
  });

  it('have the TCP ports of their containers, however they are written', () => {
    const { ports } = composed(`services:
      api: { ports: [80, '8000:81', '127.0.0.1:8001-8002:82-83/tcp', '53:53/udp', { target: 84, published: 1 }, '[::1]:1:85'], expose: ['80', 86] }
      db: { image: 'mirror.example:5000/library/postgres:16-alpine@sha256:00' }
      worker: {}`);
    expect(Object.values(ports['api'] ?? {})).toEqual([80, 81, 82, 83, 84, 85, 86].map((port) => ({ port })));
    expect(ports).toEqual({ api: expect.anything(), db: { port: 5432, protocol: 'postgres' } });
  });

  it.each([
    [`command: [printf, '%s|', "it's", 'a b', '$$HOME', 7]`, "it's|a b|$HOME|7|"],
    [`command: printf '%s|' 'a b' c`, 'a b|c|'],
    [String.raw`command: "printf '%s|'\n  \"a \\\"b\" * $$HOME c\\ d"`, 'a "b|*|$HOME|c d|'],
    [`entrypoint: [printf, '%s|'], command: [x]`, 'x|'],
    [`command: 'cat name', build: { context: inner }`, 'inner'],
    [
      `command: printenv A B C, environment: ['A=1=2', 'B='], env_file: [app.env, { path: none.env, required: false }]`,
      '1=2\n\nfile',
    ],
    [`command: printenv A B, environment: { A: true, B: 5 }`, 'true\n5'],
  ])('start as a container would: %s', (service, printed) => {
    expect(
      printedBy(
        composed(`services: { app: { ${service} } }`, {}, { 'inner/name': 'inner', 'app.env': 'A=0\r\nC=file\r\n' }),
      ),
    ).toBe(printed);
  });

  it.each([
    ['{ image: redis, command: redis-server --port 6380 }', 6380],
    ['{ image: redis, command: redis-server /etc/node.conf, expose: [7000] }', 7000],
    ['{ image: redis, command: redis-server /etc/sentinel.conf --sentinel }', 26_379],
    ['{ image: redis, expose: [7000] }', 6379],
    ['{ image: postgres, command: -p 5433 }', 5433],
    ['{ image: postgres, command: postgres -c port=5434 }', 5434],
    ['{ image: postgres, environment: { PGPORT: 5435 } }', 5435],
  ])('have the port that a known server is given: %s', (service, port) => {
    expect(composed(`services: { app: ${service} }`).ports).toMatchObject({ app: { port } });
  });

  it('start with the command that the target names instead', () => {
    expect(printedBy(composed('services: { app: { image: postgres } }', { commands: { app: 'echo own' } }))).toBe(
      'own',
    );
  });

  it('are read from a file as Windows saves it, with anchors', () => {
    expect(
      printedBy(composed('\uFEFFx-all: &all\r\n  command: echo shared\r\nservices:\r\n  app:\r\n    <<: *all\r\n')),
    ).toBe('shared');
  });

  it('take a variable from the option of the target, else from .env, else from its default', () => {
    const text = `services: { app: { command: [echo, '\${SEAM_A:-a}', '\${SEAM_B:-b}', '\${SEAM_C:-c}'] } }`;
    const parts = composed(text, {}, { '.env': 'SEAM_A=file\nSEAM_B=file' });
    expect(parts.options['SEAM_C']).toMatchObject({ default: '' });
    expect(printedBy(parts, { SEAM_A: 'a', SEAM_B: '', SEAM_C: '' })).toBe('a file c');
  });

  it('have the scripts of PostgreSQL run in the order of their names', () => {
    const { prepare, directory } = composed(
      `services: { app: { image: postgres, volumes: ['./init:/docker-entrypoint-initdb.d/', './z.sql:/docker-entrypoint-initdb.d/1.sql:ro', 'data:/var/lib'] } }`,
      {},
      { 'init/2.sh': '', 'init/0.sql': '', 'init/README.md': '', 'z.sql': '' },
    );
    const scripts = prepare(app, placement, given())?.argv.filter((word) => word.startsWith(directory));
    expect(scripts?.map((file) => path.relative(directory, file))).toEqual(['init/0.sql', 'z.sql', 'init/2.sh']);
  });
});

describe('a compose file that cannot be used', () => {
  it.each([
    ['', /compose\.yaml: .*expected object/],
    ['version: "3"', /services: expected the services/],
    ['services: [', /compose\.yaml: .*line 1/],
    ['services: { a: { depends_on: [b] } }', /a depends on b, which is no service/],
    ['services: { a: { depends_on: [b] }, b: { depends_on: [a] } }', /depend on each other: a → b → a/],
    ['services: { a: { scale: many } }', /a: expected a number of replicas, got many/],
    ['services: { a: { ports: [http] } }', /a: expected a port such as/],
    ['services: { a: { env_file: none.env } }', /there is no .*none\.env/],
    [`services: { a: { command: "\${SEAM_NONE:?set it}" } }`, /SEAM_NONE has no value: set it/],
  ])('is refused: %j', (text, message) => {
    expect(() => composed(text)).toThrow(message);
  });

  it.each(['include: [other.yaml]', 'services: { a: { extends: b } }'])(
    'asks for compose if that is missing: %s',
    (text) => {
      vi.stubEnv('PATH', root);
      onTestFinished(() => void vi.unstubAllEnvs());
      expect(() => composed(text)).toThrow('are read by `docker compose`, which is not installed');
    },
  );

  it('is refused if an option names no service', () => {
    expect(() => composed('services: { app: {} }', { without: ['ap'] })).toThrow('there is no service ap, only app');
  });

  it('is refused if an option changes a port, because the proxies would be at the old one', () => {
    const parts = composed(`services: { app: { command: 'true', expose: ['\${SEAM_PORT:-80}'] } }`);
    expect(() => printedBy(parts, { SEAM_PORT: '81' })).toThrow('an option changes the ports');
  });

  it('is refused where nodes have no names of their own', () => {
    const { prepare } = composed('services: { app: {} }');
    expect(() => prepare(app, { ...placement, hostOf: () => '127.9.2.10' }, given())).toThrow(
      'need networks of their own',
    );
  });
});

it.each([
  [`$A-\${A}`, '1-1'],
  [`\${NONE}|\${NONE-x}|\${EMPTY-x}|\${EMPTY:-x}`, '|x||x'],
  [`\${A:+x}|\${EMPTY:+x}|\${EMPTY+x}`, 'x||x'],
  [`\${NONE:-\${ALSO_NONE:-\${A}}}`, '1'],
  [`$$A $\${A} $`, `$A \${A} $`],
  [`\${SECRET} \${NONE:-$SECRET}`, `$A\${A} $A\${A}`],
  [`\${constructor:-x}`, 'x'],
  [`\${NONE:-{"a":{}}}|\${A:-{}}|}`, '{"a":{}}|1|}'],
])('variables are replaced as compose does it: %s', (text, replaced) => {
  expect(interpolate(text, { A: '1', EMPTY: '', SECRET: `$A\${A}` })).toBe(replaced);
});
