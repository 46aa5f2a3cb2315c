/**
 * Finds the login for an image's registry that `docker login` has stored. The engine doesn't know it, so each pull must
 * bring it along.
 */
import { spawnSync } from 'node:child_process';
import { z } from 'zod';
import { InfrastructureError } from '../../core/util/infrastructure-error.ts';
import { type Environment, readDockerConfig } from './docker-config.ts';

/** In the form that the engine expects. */
export type RegistryLogin =
  { readonly username: string; readonly password: string } | { readonly identitytoken: string };

/** The key under which `docker` stores the login for Docker Hub. */
const dockerHub = 'https://index.docker.io/v1/';
const helperTimeoutMs = 20_000;
/** A helper answers with this name if the secret is a token, not a password. */
const tokenUser = '<token>';

const answerSchema = z.object({ Username: z.string(), Secret: z.string() });

/** Returns `undefined` if there is no login for the registry. Many images need none. */
export function registryLogin(image: string, environment: Environment = process.env): RegistryLogin | undefined {
  const { config } = readDockerConfig(environment);
  const registry = registryOf(image);
  const helper = config.credHelpers?.[registry] ?? config.credsStore;
  if (helper !== undefined && helper !== '') return askHelper(helper, registry, environment);
  const [, stored] = Object.entries(config.auths ?? {}).find(([key]) => hostOf(key) === hostOf(registry)) ?? [];
  if (stored?.identitytoken !== undefined) return { identitytoken: stored.identitytoken };
  const login = Buffer.from(stored?.auth ?? '', 'base64').toString('utf8');
  const colon = login.indexOf(':');
  return colon === -1 ? undefined : { username: login.slice(0, colon), password: login.slice(colon + 1) };
}

/** An image's name begins with a registry only if its first part looks like a host. */
function registryOf(image: string): string {
  const [first = '', ...rest] = image.split('/');
  return rest.length > 0 && (/[.:]/.test(first) || first === 'localhost') && hostOf(first) !== 'docker.io'
    ? first
    : dockerHub;
}

/** Older versions of `docker` stored keys with a protocol and a path. */
function hostOf(registry: string): string {
  return registry.replace(/^https?:\/\//, '').replace(/\/.*$/, '');
}

/**
 * Helpers are programs that read the registry from their input: https://github.com/docker/docker-credential-helpers.
 */
function askHelper(helper: string, registry: string, environment: Environment): RegistryLogin | undefined {
  const program = `docker-credential-${helper}`;
  const { status, stdout, error } = spawnSync(program, ['get'], {
    input: registry,
    env: { ...environment },
    encoding: 'utf8',
    timeout: helperTimeoutMs,
  });
  if (status === 0) {
    const { Username: username, Secret: secret } = answerSchema.parse(JSON.parse(stdout));
    return username === tokenUser ? { identitytoken: secret } : { username, password: secret };
  }
  // The helper's way to say that it has no login for this registry.
  if (error === undefined && /credentials not found/i.test(stdout)) return undefined;
  throw new InfrastructureError(
    'deploy',
    `${program} gave no login for ${registry}: ${error?.message ?? stdout.trim()}`,
    `\`docker login\` stores a login; or pull the image yourself, and the harness uses it`,
  );
}
