/** Reads the settings of the command `docker`: `~/.docker/config.json`, or the directory that `DOCKER_CONFIG` names. */
import { readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import { z } from 'zod';
import { InfrastructureError } from '../../core/util/infrastructure-error.ts';
import { messageOf } from '../../core/util/message-of.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

const configSchema = z.object({
  currentContext: z.string().exactOptional(),
  /** Logins by registry. With a credential helper, the entries are empty. */
  auths: z
    .record(z.string(), z.object({ auth: z.string().exactOptional(), identitytoken: z.string().exactOptional() }))
    .exactOptional(),
  /** The credential helper for all registries, and those for some of them. */
  credsStore: z.string().exactOptional(),
  credHelpers: z.record(z.string(), z.string()).exactOptional(),
});

export type DockerConfig = z.infer<typeof configSchema>;

export function readDockerConfig(environment: Environment): {
  readonly directory: string;
  readonly config: DockerConfig;
} {
  const { DOCKER_CONFIG: named = '' } = environment;
  const directory = named === '' ? path.join(homedir(), '.docker') : named;
  const file = path.join(directory, 'config.json');
  let text: string;
  try {
    text = readFileSync(file, 'utf8');
  } catch {
    // Most users have no such file, and `docker` ignores one that it may not read.
    return { directory, config: {} };
  }
  try {
    return { directory, config: configSchema.parse(JSON.parse(text)) };
  } catch (error) {
    throw new InfrastructureError(
      'deploy',
      `${file} is not a configuration of docker: ${messageOf(error)}`,
      'repair or remove the file',
      {
        cause: error,
      },
    );
  }
}
