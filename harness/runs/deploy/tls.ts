/** The keys with which proxies open TLS: those that the target names, or one that the run makes for its nodes. */

import path from 'node:path';
import { createSecureContext } from 'node:tls';
import { InfrastructureError } from '../../../core/util/infrastructure-error.ts';
import { messageOf } from '../../../core/util/message-of.ts';
import { readUserFile } from '../../../core/util/user-file.ts';
import type { NodePlace, RunDriver } from '../../../drivers/index.ts';
import { issueCertificate, type RunCertificate, type TlsIdentity } from '../../../proxy/index.ts';
import { type Port, portsByName, type Target, type TargetNode, type TlsFiles } from '../../system/index.ts';

/** `undefined`: TLS at this port stays closed. */
export type IdentityOf = (port: Pick<Port, 'tls'>) => TlsIdentity | undefined;

export function identities(ofRun?: RunCertificate): IdentityOf {
  const loaded = new Map<object, TlsIdentity>();
  return ({ tls }) => {
    if (typeof tls === 'object') {
      if (!loaded.has(tls)) loaded.set(tls, load(tls));
      return loaded.get(tls);
    }
    if (tls !== 'run') return undefined;
    if (ofRun !== undefined) return { key: ofRun.key, cert: ofRun.cert };
    throw new InfrastructureError(
      'deploy',
      "a port says `tls: 'run'`, but the harness can't give a certificate to attached nodes or to compose's containers",
      "name the server's own files: `tls: { key, cert }`",
    );
  };
}

function load({ key, cert }: { readonly key: string; readonly cert: string }): TlsIdentity {
  try {
    const identity = { key: readUserFile(key, 'credentials'), cert: readUserFile(cert, 'credentials') };
    if (identity.key === '' || identity.cert === '') throw new Error('a file is empty');
    createSecureContext(identity);
    return identity;
  } catch (cause) {
    throw new InfrastructureError(
      'deploy',
      `TLS can't be opened with the key ${path.resolve(key)} and the certificate ${path.resolve(cert)}: ${messageOf(cause)}`,
      "`tls` of a port needs the server's own key, without a passphrase, and its certificate, as PEM files on this machine",
      { cause },
    );
  }
}

export function asksForCertificate({ ports = {} }: Target): boolean {
  return Object.values(ports).some((ofRole) => Object.values(portsByName(ofRole)).some(({ tls }) => tls === 'run'));
}

/** It is valid for every name and address of every node, and for the stand-ins. */
export function certificateFor(
  { standIns = {} }: Target,
  { addresses }: RunDriver,
  nodes: readonly TargetNode[],
  places: ReadonlyMap<string, NodePlace>,
): Promise<RunCertificate> {
  return issueCertificate([
    ...Object.keys(standIns),
    'localhost',
    '127.0.0.1',
    ...nodes.flatMap(({ name, role }) => [name, role, addresses?.nameOf(name) ?? name]),
    ...[...places.values()].map(({ reachedAt }) => reachedAt.host),
  ]);
}

export function tlsFilesIn(dataDirectory: string): TlsFiles {
  const inside = (name: string): string => path.posix.join(dataDirectory, 'tls', `${name}.pem`);
  return { key: inside('key'), cert: inside('cert'), ca: inside('ca') };
}

const writeFiles = `const fs = require('fs');
for (const [file, text] of JSON.parse(process.env.FILES)) {
  fs.mkdirSync(require('path').dirname(file), { recursive: true });
  fs.writeFileSync(file, text, { mode: 0o600 });
}`;

/** Runs where the node runs, and as its user: PostgreSQL refuses a key that belongs to another. */
export function commandToInstall(
  certificate: RunCertificate,
  { dataDirectory, nodeExecutable }: Pick<NodePlace, 'dataDirectory' | 'nodeExecutable'>,
) {
  const files = tlsFilesIn(dataDirectory);
  const texts = (['key', 'cert', 'ca'] as const).map((part) => [files[part], certificate[part]]);
  return { argv: [nodeExecutable, '-e', writeFiles], env: { FILES: JSON.stringify(texts) } };
}
