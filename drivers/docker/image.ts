/**
 * Builds the image that nodes are started from: `docker/Dockerfile`, a base image with Node.js, and the target's files.
 * The image's name contains a hash of its content, so the next run finds it and need not build it again.
 */
import { createHash } from 'node:crypto';
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import type Docker from 'dockerode';
import { defined } from '../../core/util/defined.ts';
import { InfrastructureError } from '../../core/util/infrastructure-error.ts';
import { messageOf } from '../../core/util/message-of.ts';
import type { Engine } from './engine.ts';
import { explainEngineError, statusOf } from './engine-error.ts';
import { imageLabel } from './labels.ts';
import { type RegistryLogin, registryLogin } from './registry-login.ts';

/** `scripts/container-engine.sh` makes this image, for machines that can't pull from a registry. */
const localBase = 'seamproof-base:latest';
const usualBase = 'node:26-bookworm-slim';
/** Where the Dockerfile puts the target's files. */
const filesDirectory = '/seamproof';

export interface NodeImage {
  readonly name: string;
  pathOf(file: string): string;
}

export interface NodeImageOptions {
  /** Files of this machine that go into the image. */
  readonly files: readonly string[];
  /** The base image. When absent: `localBase` if it exists, else `usualBase`. */
  readonly base?: string;
  readonly note: (text: string) => void;
}

/** Builds the image unless it exists. Throws an `InfrastructureError` when that fails. */
export function ensureNodeImage(engine: Engine, options: NodeImageOptions): Promise<NodeImage> {
  return ensureImage(engine, 'node', options);
}

/** The same for the image of relays. Resolves with its name. */
export async function ensureRelayImage(engine: Engine, options: Omit<NodeImageOptions, 'files'>): Promise<string> {
  return (await ensureImage(engine, 'relay', { ...options, files: [] })).name;
}

const dockerfiles = { node: 'Dockerfile', relay: 'relay.Dockerfile' } as const;
type Kind = keyof typeof dockerfiles;

async function ensureImage({ docker, address }: Engine, kind: Kind, options: NodeImageOptions): Promise<NodeImage> {
  const { files, note } = options;
  const names = namesOf(files);
  try {
    const base = await ensureBase(docker, options);
    const name = `seamproof-${kind}:${contentHash(kind, base.id, files)}`;
    if ((await imageId(docker, name)) === undefined) {
      note(`building the image ${name} from ${base.name}`);
      await build(docker, { kind, name, base: base.name, names });
    }
    return { name, pathOf: (file) => path.posix.join(filesDirectory, names.get(file) ?? '') };
  } catch (error) {
    throw explainEngineError(error, `the image for the ${kind}s could not be built`, address);
  }
}

/** File on this machine → its name in the image. */
function namesOf(files: readonly string[]): ReadonlyMap<string, string> {
  const names = new Map(files.map((file) => [file, path.basename(file)]));
  if (new Set(names.values()).size === names.size) return names;
  throw new InfrastructureError(
    'deploy',
    `two of the target's \`files\` have the same name, and they go into one directory of the image: ${files.join(', ')}`,
    'rename one of them',
  );
}

async function ensureBase(
  docker: Docker,
  { base, note }: NodeImageOptions,
): Promise<{ readonly name: string; readonly id: string }> {
  for (const name of base === undefined ? [localBase, usualBase] : [base]) {
    const id = await imageId(docker, name);
    if (id !== undefined) return { name, id };
  }
  const name = base ?? usualBase;
  note(`pulling ${name}`);
  try {
    await waitForEnd(docker, await docker.pull(name, defined({ authconfig: loginFor(name, note) })));
  } catch (error) {
    throw new InfrastructureError(
      'deploy',
      `the base image ${name} is not on this machine and could not be pulled: ${error instanceof Error ? error.message : String(error)}`,
      'log in to its registry with `docker login`, name an image that is on this machine with --docker-base, or make one (docs/guides/drivers.md)',
      { cause: error },
    );
  }
  return { name, id: (await imageId(docker, name)) ?? '' };
}

/** If the login can't be read, the pull is tried without one, because many images need none. */
function loginFor(name: string, note: (text: string) => void): RegistryLogin | undefined {
  try {
    return registryLogin(name);
  } catch (error) {
    note(messageOf(error));
    return undefined;
  }
}

async function imageId(docker: Docker, name: string): Promise<string | undefined> {
  try {
    return (await docker.getImage(name).inspect()).Id;
  } catch (error) {
    if (statusOf(error) === 404) return undefined;
    throw error;
  }
}

function contentHash(kind: Kind, baseId: string, files: readonly string[]): string {
  const hash = createHash('sha256')
    .update(baseId)
    .update(readFileSync(dockerfile(kind)));
  for (const file of files) hash.update(`\0${path.basename(file)}\0`).update(readFileSync(file));
  return hash.digest('hex').slice(0, 16);
}

interface Build {
  readonly kind: Kind;
  readonly name: string;
  readonly base: string;
  readonly names: ReadonlyMap<string, string>;
}

async function build(docker: Docker, { kind, name, base, names }: Build): Promise<void> {
  const context = mkdtempSync(path.join(tmpdir(), 'seamproof-image-'));
  try {
    mkdirSync(path.join(context, 'files'));
    copyFileSync(dockerfile(kind), path.join(context, 'Dockerfile'));
    for (const [file, inside] of names) copyFileSync(file, path.join(context, 'files', inside));
    // The Dockerfile copies the directory `files`, so it must exist even when the target has no files.
    const files = names.size === 0 ? ['files'] : [...names.values()].map((inside) => `files/${inside}`);
    const stream = await docker.buildImage(
      { context, src: ['Dockerfile', ...files] },
      { t: name, buildargs: { BASE: base }, labels: { [imageLabel]: kind }, rm: true, forcerm: true },
    );
    await waitForEnd(docker, stream);
  } finally {
    rmSync(context, { recursive: true, force: true });
  }
}

/**
 * Waits for a build or pull to end. The engine has sent status 200 by then, so it reports a failure inside the
 * response's body.
 */
function waitForEnd(docker: Docker, stream: NodeJS.ReadableStream): Promise<void> {
  return new Promise((resolve, reject) => {
    docker.modem.followProgress(stream, (error: unknown, events: readonly { readonly error?: string }[] | null) => {
      const failed = events?.find((event) => event.error !== undefined)?.error;
      if (error !== null && error !== undefined) reject(error);
      else if (failed !== undefined) reject(new Error(failed));
      else resolve();
    });
  });
}

/** Finds a file of the package's `docker/`, whether this code runs from `dist/` or from source. */
function dockerfile(kind: Kind): string {
  const file = `docker/${dockerfiles[kind]}`;
  const here = path.dirname(fileURLToPath(import.meta.url));
  const found = ['../..', '../../..'].map((up) => path.resolve(here, up, file)).find(existsSync);
  if (found === undefined) throw new Error(`${file} is missing from the package (looked from ${here})`);
  return found;
}
