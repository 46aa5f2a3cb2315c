/** Finds the container engine that the command `docker` would use, so that both show the same containers. */
import { createHash } from 'node:crypto';
import { accessSync, constants, existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import { z } from 'zod';
import { InfrastructureError } from '../../core/util/infrastructure-error.ts';
import { type Environment, readDockerConfig } from './docker-config.ts';

/** `unix:///path` or `tcp://127.0.0.1:port`, as in `DOCKER_HOST`. */
export type EngineAddress = string;

const usualSocket = '/var/run/docker.sock';
/** The context that stands for the usual socket. It has no file. */
const defaultContext = 'default';

const contextSchema = z.object({ Endpoints: z.object({ docker: z.object({ Host: z.string().min(1) }) }) });

/**
 * In the order of the command `docker`: `DOCKER_HOST`, the context that `DOCKER_CONTEXT` names, the one that
 * `docker context use` has chosen. If there is none of these, the first socket that this user may use: the system's
 * engine, a rootless engine, Docker Desktop.
 */
export function engineAddress(environment: Environment = process.env): EngineAddress {
  const { DOCKER_HOST: host = '', DOCKER_CONTEXT: named = '' } = environment;
  if (host !== '') return host;
  const { directory, config } = readDockerConfig(environment);
  const context = named === '' ? (config.currentContext ?? '') : named;
  return context === '' || context === defaultContext ? usualAddress(environment) : addressOf(context, directory);
}

/** Without connecting. The command `docker` is often installed where no engine runs, or where the user may use none. */
export function seemsToHaveEngine(environment: Environment): boolean {
  try {
    const address = engineAddress(environment);
    return address.startsWith('unix://') ? mayUse(address.slice('unix://'.length)) : address.startsWith('tcp://');
  } catch {
    return false;
  }
}

function addressOf(context: string, directory: string): EngineAddress {
  const file = path.join(directory, 'contexts/meta', createHash('sha256').update(context).digest('hex'), 'meta.json');
  try {
    return contextSchema.parse(JSON.parse(readFileSync(file, 'utf8'))).Endpoints.docker.Host;
  } catch (error) {
    throw new InfrastructureError(
      'deploy',
      `the docker context ${context} ${existsSync(file) ? 'names no engine' : 'does not exist'}`,
      '`docker context ls` shows those that exist; `docker context use`, DOCKER_CONTEXT or DOCKER_HOST chooses one',
      { cause: error },
    );
  }
}

function usualAddress(environment: Environment): EngineAddress {
  const runtime = environment['XDG_RUNTIME_DIR'] ?? `/run/user/${process.getuid?.() ?? 0}`;
  const sockets = [usualSocket, path.join(runtime, 'docker.sock'), path.join(homedir(), '.docker/run/docker.sock')];
  return `unix://${sockets.find(mayUse) ?? sockets.find((socket) => existsSync(socket)) ?? usualSocket}`;
}

function mayUse(socket: string): boolean {
  try {
    accessSync(socket, constants.R_OK | constants.W_OK);
    return true;
  } catch {
    return false;
  }
}
