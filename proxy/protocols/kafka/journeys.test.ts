import { gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { contexts, readAll, readConversation } from '../../messages/test-support/conversation.ts';
import { messagesIn } from './journeys.ts';
import type { Records } from './layout.ts';
import { KafkaReader } from './reader.ts';

const idPrefix = 'qk3f9a2m';
const keys = Array.from({ length: 150 }, (_, index) => `${idPrefix}${String(index).padStart(5, '0')}`);

/** One record for each key. Lengths and offsets are in zigzag encoding. */
function batch(compression: number): Records {
  const records = Buffer.concat(
    keys.flatMap((key, offset) => [
      Buffer.of(40, 0, 0, (offset * 2) | 0x80, offset >> 6, 1, 26),
      Buffer.from(`${key}\0`),
    ]),
  );
  const bytes = Buffer.concat([Buffer.alloc(61), compression === 0 ? records : gzipSync(records)]);
  bytes.writeInt32BE(bytes.length - 12, 8);
  bytes.writeInt8(2, 16);
  bytes.writeInt16BE(compression, 21);
  bytes.writeInt32BE(keys.length, 57);
  return { bytes, length: bytes.length };
}

it.each([0, 1])('finds the journey of each record from an offset on, with compression %d', (compression) => {
  expect(messagesIn(batch(compression), 'paid', idPrefix, 2)).toEqual(
    keys.slice(2).map((key) => ({ topic: 'paid', journeys: [key] })),
  );
});

it('says that it could not read a batch in Snappy', () => {
  expect(messagesIn(batch(2), 'paid', idPrefix)).toEqual([{ topic: 'paid', isUnread: true }]);
});

it('lists what a real producer publishes', () => {
  const conversation = readConversation(new URL('test-support/kafkajs-producer.txt', import.meta.url));
  const { requests } = readAll(new KafkaReader({ ...contexts()(), idPrefix }), conversation);
  expect(requests.flatMap(({ head }) => head.published ?? [])).toEqual(Array(3).fill({ topic: 'orders' }));
});
