/** Tells databases and brokers from services. */

export { portsOfStores } from '../../core/util/ports.ts';

/** Services speak these too. */
const generalProtocols: ReadonlySet<string> = new Set(['http1', 'http2', 'tcp', 'bytes']);

export const isStoreProtocol = (protocol: string | undefined): boolean =>
  protocol !== undefined && !generalProtocols.has(protocol);
