/**
 * Makes the services trust the run's certificate authority. Its file is in a volume, because a bind mount would need
 * the engine on this machine, and a copy would need a container that can be written to.
 */
import type Docker from 'dockerode';
import { type Outside, trusting } from '../../../core/contracts/outside.ts';
import { runScript } from '../exec.ts';
import { type Model, mapValues } from './model.ts';

const volume = 'seamproof-ca';
const folder = `/${volume}`;
const file = `${folder}/ca.pem`;

export function withAuthority(
  model: Model,
  nodes: ReadonlyMap<string, unknown>,
  { standIns, onOwnTrust }: Outside,
  labels: Readonly<Record<string, string>>,
): Model {
  if (standIns.length === 0) return model;
  return {
    ...model,
    volumes: { ...model.volumes, [volume]: { name: `${model.name}_${volume}`, labels } },
    services: mapValues(model.services, ({ volumes = [], environment = {}, ...service }, name) => ({
      ...service,
      volumes: [...volumes, { type: 'volume', source: volume, target: folder, read_only: nodes.has(name) }],
      environment: nodes.has(name) ? trusting(file, environment, (variable) => onOwnTrust(name, variable)) : {},
    })),
  };
}

/** With the public authorities: the file replaces those of an image, and hosts in `outside` still need them. */
export async function writeAuthority(holder: Docker.Container, ca: string): Promise<void> {
  await runScript(holder, `umask 022; { echo '${ca}'; node -p 'tls.rootCertificates.join("\\n")'; } > ${file}`);
}
