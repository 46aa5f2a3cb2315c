/**
 * The effects at a provider that runs as a node, from what the proxies saw. The accept file names it under `outside`,
 * and so vouches that it carries out each write that it confirms, and each idempotency key once.
 */
import type { FaultPlane } from '../../../core/contracts/links.ts';
import type { Row, StoreReader } from '../../system/index.ts';
import { tableOfCall } from './changes.ts';

export function providerReader(
  plane: Pick<FaultPlane, 'onTraffic'>,
  roleOf: (node: string) => string,
  isOutside: (node: string) => boolean,
): StoreReader {
  let tables = new Map<string, Map<string, Row>>();
  plane.onTraffic(({ id, protocol = '', to, method, path, effect, forwardedAt, idempotencyKey, requestDigest }) => {
    const mayHaveWritten = effect === 'applied' || (effect === 'unknown' && forwardedAt !== undefined);
    if (!protocol.startsWith('http') || !mayHaveWritten || !isOutside(to)) return;
    const name = tableOfCall(roleOf(to), path);
    const rows = tables.get(name) ?? new Map<string, Row>();
    // To repeat these is right, by RFC 9110.
    const isIdempotent = method === 'PUT' || method === 'DELETE';
    const key = `${method} ${path} ${idempotencyKey ?? (isIdempotent ? requestDigest : id)}`;
    // As a row of its own kind, a call without a response proves neither a loss nor a double.
    const doubt = effect === 'unknown' && { reply: 'unseen' };
    if (!doubt || !rows.has(key)) tables.set(name, rows.set(key, { ...(method !== 'POST' && { method }), ...doubt }));
  });
  return {
    read: async () => ({
      tables: [...tables].map(([name, rows]) => ({ name, kind: 'call', rows: new Map(rows) })),
      unread: [],
    }),
    age: () => Promise.resolve(0),
    // After a counter is set back, a key such as `order-7` comes again, for a new call.
    save() {
      const saved = structuredClone(tables);
      const restore = async (): Promise<void> => {
        tables = structuredClone(saved);
      };
      return Promise.resolve({ restore, discard: () => Promise.resolve() });
    },
  };
}
