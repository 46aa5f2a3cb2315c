/** Compares our reading of compose files with that of `docker compose config`, which needs no engine. */
import { execFile, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { runCompose } from '../../../drivers/docker/compose/command.ts';
import { hasSharedData, lacking, sharedData } from '../../../tests/test-support/needs.ts';
import { lifeOf } from './life.ts';
import { openProject } from './project.ts';
import type { Service } from './services.ts';
import { shellIn } from './shell-settings.ts';
import { matrix } from './test-support/matrix.ts';
import { projects } from './test-support/projects.ts';

const hasCompose =
  spawnSync('docker', ['compose', 'version']).status === 0 ||
  lacking('comparisons with docker compose', 'install the compose plugin of Docker');

const root = realpathSync(mkdtempSync(path.join(tmpdir(), 'seamproof-compose-')));
afterAll(() => rmSync(root, { recursive: true }));

/** The part of what compose prints that is compared. */
interface Printed {
  readonly image?: string;
  readonly build?: { readonly context: string };
  readonly entrypoint: readonly string[] | null;
  readonly command: readonly string[] | null;
  readonly environment?: Readonly<Record<string, string | null>>;
  readonly ports?: readonly { readonly target: number; readonly protocol: string }[];
  readonly expose?: readonly string[];
  readonly volumes?: readonly { readonly type: string; readonly source?: string; readonly target: string }[];
  readonly depends_on?: Readonly<Record<string, { readonly condition: string }>>;
  readonly healthcheck?: { readonly test: readonly string[] };
  readonly restart?: string;
  readonly scale?: number;
  readonly deploy?: { readonly replicas?: number };
}

function theirs(service: Printed, directory: string, started: readonly string[]): object {
  const { ports = [], expose = [], volumes = [], environment = {}, depends_on: dependsOn = {} } = service;
  return {
    image: service.image,
    directory: service.build?.context ?? directory,
    command: [...(service.entrypoint ?? []), ...(service.command ?? [])],
    environment: Object.fromEntries(Object.entries(environment).filter(([, value]) => value !== null)),
    ports: new Set([...ports.flatMap((port) => (port.protocol === 'tcp' ? [port.target] : [])), ...expose.map(Number)]),
    volumes: new Map(volumes.map(({ type, source, target }) => [target, type === 'bind' ? source : undefined])),
    dependsOn: new Map(
      Object.entries(dependsOn).flatMap(([name, { condition }]) => (started.includes(name) ? [[name, condition]] : [])),
    ),
    healthCheck: service.healthcheck?.test.at(-1),
    restart: service.restart,
    replicas: service.deploy?.replicas ?? service.scale ?? 1,
  };
}

function ours(service: Service): object {
  const { directory, command, environment, ports, mounts, dependsOn, replicas, given } = service;
  return {
    ...{ directory, command, environment, dependsOn, replicas },
    image: given.image,
    ports: new Set(ports),
    volumes: new Map([...mounts].flatMap(([target, { key, source }]) => (key === 'volumes' ? [[target, source]] : []))),
    healthCheck: lifeOf(service).healthCheck?.argv.at(-1),
    restart: given.restart,
  };
}

/** Compares both drivers with what the user gets from `docker compose config` in `cwd`. */
async function compare(file: string, cwd = path.dirname(file), flags: readonly string[] = []): Promise<void> {
  const words = ['config', '--format', 'json'];
  const { stdout } = await promisify(execFile)('docker', ['compose', ...flags, ...words], { cwd });
  const { services } = JSON.parse(stdout.replaceAll('$$', '$')) as { services: Record<string, Printed> };
  const project = openProject(file, undefined, shellIn(cwd));
  expect(Object.fromEntries(project.read({}).started.map((service) => [service.name, ours(service)]))).toEqual(
    Object.fromEntries(
      Object.entries(services).map(([name, one]) => [name, theirs(one, path.dirname(file), Object.keys(services))]),
    ),
  );
  const settings = { ...project.invocation, address: '', runId: '' };
  expect((await runCompose(settings, words, new AbortController().signal)).stdout).toBe(stdout.trimEnd());
}

function written(files: Readonly<Record<string, string | Buffer>>): string {
  const directory = mkdtempSync(path.join(root, 'My.Shop'));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(directory, name)), { recursive: true });
    writeFileSync(path.join(directory, name), content);
  }
  return directory;
}

describe.runIf(hasCompose)('a project is read as compose reads it', () => {
  it.each(Object.entries(projects))('%s', (_, files) =>
    compare(path.join(written(files), Object.keys(files)[0] ?? '')),
  );

  it.each(matrix)('$title', async ({ files, variables, first, flags }) => {
    for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
    onTestFinished(() => void vi.unstubAllEnvs());
    const directory = written(files);
    await compare(path.join(directory, first), directory, flags);
  });

  // Without `one-shot-wipes-data`, whose services have no image, so that compose refuses the file.
  const cases = `override-file env-file interpolation compose-profiles many-anchors init-script-skipped lookalike-image
    standin-command one-shot restart-policy`.split(/\s+/);
  it.runIf(hasSharedData('cases', 'runs/override-file')).each(cases)('the case %s', (name) =>
    compare(realpathSync(path.join(sharedData.cases, 'runs', name, 'compose.yaml'))),
  );
});
