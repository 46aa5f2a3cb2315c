/**
 * Recognises a message when it is delivered again, on any connection of the run. AMQP has nothing for that: a delivery
 * tag ends with its channel, and `message-id` is optional and needn't be unique. So a message is known by its queue and
 * a checksum. Equal messages are numbered, so that a new one is never taken for the redelivery of an earlier one.
 */
import { crc32 } from 'node:zlib';
import { RecentMap } from '../../messages/recent-map.ts';
import type { Content } from './content.ts';
import { readArray, readTable } from './table.ts';

/** A redelivery may be any of the equal messages before it. It is listed as the last so many. */
const equalsListedMax = 100;

/**
 * A dead letter may come back under another routing key. Its header `x-death` has the one that it had in this queue.
 */
function firstKeyIn(queue: string, { wasDeadLetter, headers }: Content): string | undefined {
  if (!wasDeadLetter) return undefined;
  const death = readArray(headers, 'x-death').findLast((entry) => readTable(entry).get('queue') === queue);
  return readArray(death, 'routing-keys')[0]?.toString();
}

export class Identities {
  readonly #counts = new RecentMap<string, number>(50_000);

  of(queue: string, routingKey: string, content: Content | undefined, isRedelivered: boolean): readonly string[] {
    if (content === undefined) return [];
    const { bodyBytes, ids, checksum } = content;
    const key = firstKeyIn(queue, content) ?? routingKey;
    const text = `${queue}/${crc32(`${key} ${bodyBytes} ${ids.join(' ')}`, checksum).toString(36)}`;
    const before = this.#counts.get(text) ?? 0;
    const count = isRedelivered ? Math.max(before, 1) : before + 1;
    this.#counts.set(text, count);
    if (count === 1) return [text];
    const length = isRedelivered ? Math.min(count, equalsListedMax) : 1;
    return Array.from({ length }, (_, back) => (count - back === 1 ? text : `${text}/${count - back}`));
  }
}

export const createIdentities = (): Identities => new Identities();
