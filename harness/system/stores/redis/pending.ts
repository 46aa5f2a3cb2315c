/**
 * The entries of a stream that a consumer group has delivered, and that are not acknowledged. Redis never delivers them
 * again by itself: some consumer must claim them once they have been idle for long enough.
 */
import type { Redis } from 'ioredis';
import { masked } from '../../../../proxy/index.ts';
import { type Held, rowsMax } from '../state.ts';
import { overdueMs } from './age.ts';
import { pairsOf } from './pairs.ts';

export interface Stream {
  readonly bytes: Buffer;
  /** With its database. */
  readonly id: string;
  /** Of its table. */
  readonly name: string;
}

export interface Pending extends Held {
  /** After `XNACK … FATAL`. It is a dead letter, although a reaper can still claim it. */
  readonly isFatal: boolean;
  makeDue(): Promise<number>;
}

export async function pendingIn(client: Redis, { bytes, id, name }: Stream): Promise<readonly Pending[]> {
  // The stream may be deleted meanwhile.
  const ask = async (command: string, ...values: (Buffer | string | number)[]): Promise<readonly unknown[]> =>
    client.call(command, ...values).then(
      (reply) => reply as unknown[],
      (error: Error) => (/^(?:NOGROUP|ERR no such key)/.test(error.message) ? [] : Promise.reject(error)),
    );
  const found: Pending[] = [];
  for (const info of (await ask('xinfo', 'groups', bytes)).map((one) => new Map(pairsOf(one)))) {
    const group = String(info.get('name'));
    const entries = Number(info.get('pending')) > 0 ? await ask('xpending', bytes, group, '-', '+', rowsMax) : [];
    for (const [entry, consumer, , deliveries] of entries as [string, string, unknown, unknown][]) {
      // Redis marks such an entry with the largest count that it has.
      const isFatal = Number(deliveries) > Number.MAX_SAFE_INTEGER;
      found.push({
        table: `${name}/unacknowledged-by-${masked(group, '-', '*').text.replace(/\s/g, '_')}`,
        key: `${id} ${group} ${entry}`,
        due: 'by a reaper',
        isFatal,
        ...(!isFatal && { deliveries: Number(deliveries) }),
        // It stays with its consumer, and JUSTID keeps this from counting as a delivery. After XNACK it has none, and
        // is due already.
        makeDue: async () =>
          consumer === ''
            ? 0
            : (await ask('xclaim', bytes, group, consumer, 0, entry, 'idle', overdueMs, 'justid')).length,
      });
    }
  }
  return found;
}
