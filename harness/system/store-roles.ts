/** Tells databases and brokers from services. */

import { portsOfStores } from '../../core/util/ports.ts';
import { portsByName } from './ports.ts';
import type { Target } from './target.ts';

/** Services speak these too. */
const generalProtocols: ReadonlySet<string> = new Set(['http1', 'http2', 'tcp', 'bytes']);

export const isStoreProtocol = (protocol: string | undefined): boolean =>
  protocol !== undefined && !generalProtocols.has(protocol);

/** By what the definition says. A database on an unusual port, without a declared protocol, is not found. */
export const isStoreRole = ({ ports, replicaRole, clientRole }: Target, role: string): boolean =>
  (role === replicaRole && role !== clientRole) ||
  Object.values(portsByName(ports?.[role] ?? {})).some(
    ({ port, protocol }) => portsOfStores.has(port) || isStoreProtocol(protocol),
  );
