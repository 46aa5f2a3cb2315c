/** The links from the harness's own clients to nodes. */
import { defined } from '../../../core/util/defined.ts';
import type { LinkProtocol, ListenOn } from '../../../proxy/index.ts';
import type { Port } from '../../system/index.ts';
import type { IdentityOf } from './tls.ts';

/** The name of the caller on these links. */
export const clientCaller = 'client';

export function hasTls(port: Port | undefined): boolean {
  return (port?.tls ?? false) !== false;
}

/** The proxy adds TLS for clients that speak without, so their requests can be read without the server's key. */
export function clientLinkTo(
  port: Port | undefined,
  protocols: readonly LinkProtocol[],
  identityOf: IdentityOf,
): ListenOn {
  return {
    ...defined({ protocol: protocols.find(({ name }) => name === port?.protocol) }),
    tls: { encrypts: hasTls(port), ...defined({ identity: identityOf(port ?? {}) }) },
  };
}
