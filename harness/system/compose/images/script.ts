/**
 * A script that starts the server of an image, as in `sh -c 'redis-server --requirepass "$PASSWORD"'`, runs as it is.
 * On its PATH, the server's name and `docker-entrypoint.sh` lead to what starts this machine's server otherwise.
 */
import type { GivenCommand } from '../../definition.ts';
import type { Placement } from '../../target.ts';
import type { Service } from '../services.ts';
import { pathsIn, quoted, withPaths } from '../shell.ts';
import { type Image, withMountedFiles } from './image.ts';

/** The images run their scripts in a folder of their own, not in the project. */
const run = `
  cd "$1"; mkdir -p .bin
  for name in "$2" docker-entrypoint.sh; do printf '%s' "$3" > ".bin/$name"; chmod +x ".bin/$name"; done
  export SEAMPROOF_PATH="$PATH" PATH="$PWD/.bin:$PATH"; shift 3
  exec "$@"`;

function commandOf({ inScript }: Image, service: Service): readonly string[] {
  const byName = (given: string): string => given.replace(/^(?:\/usr(?:\/local)?)?\/s?bin\/(?=[^/]+$)/, '');
  const words = service.command.map((word) => (inScript?.dropped ? word.replace(inScript.dropped, '') : word));
  return withMountedFiles(service, words).map((word, at) => withPaths(word, byName, words[at - 1]));
}

/** A script that prepares the container's files, as that of a replica does, would here change those of the machine. */
export function obstacleToScript(image: Image, service: Service): string | undefined {
  if (image.optionsIn(service.command) !== undefined) return undefined;
  const [command, given] = [commandOf(image, service), pathsIn(service.command)];
  const place =
    pathsIn(command).find((one) => given.includes(one) && !/^\/(?:tmp|dev)\//.test(one)) ??
    /\$\{?PGDATA\}?|\b(?:gosu|su-exec)\b/.exec(command.join(' '))?.[0];
  return place && `${service.name} starts its server through a script that uses ${place}, which needs the image`;
}

export function startByScript(image: Image, service: Service, placement: Placement): GivenCommand {
  const program = image.inScript?.program ?? '';
  // The script gives the options, so they are all that this command lacks.
  const { argv, env } = image.start(service, placement);
  const server = [
    '#!/bin/sh',
    `[ "\${1-}" != ${program} ] || shift`,
    `PATH=$SEAMPROOF_PATH exec ${argv.map(quoted).join(' ')} "$@"`,
  ].join('\n');
  return {
    argv: ['sh', '-euc', run, 'sh', placement.dataDirectory, program, server, ...commandOf(image, service)],
    env: { ...service.environment, ...env },
  };
}
