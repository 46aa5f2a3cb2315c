/** All protocols together, in the registry's order, on the first bytes of real clients and servers. */
import { readdirSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import { registry } from '../../harness/registry.ts';
import { readConversation } from '../messages/test-support/conversation.ts';
import { tcp } from '../protocols/tcp/index.ts';
import { choose } from './choose.ts';

const folder = path.join(import.meta.dirname, '../protocols');
const recordings = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.txt'));

test.each(recordings)('%s is recognised as the protocol of its folder, byte by byte and at once', (file) => {
  const conversation = readConversation(path.join(folder, file));
  const recognised = (pieceBytes: number): string | undefined => {
    const first = { fromCaller: Buffer.alloc(0), fromCallee: Buffer.alloc(0) };
    for (const { side, bytes } of conversation)
      for (let at = 0; at < bytes.length; at += pieceBytes) {
        first[side] = Buffer.concat([first[side], bytes.subarray(at, at + pieceBytes)]);
        const choice = choose(first, { declared: tcp, known: registry.protocols, memory: {} }, false);
        if (choice.does === 'read') return choice.protocol.name;
      }
    return undefined;
  };
  const [name] = file.split(path.sep);
  expect([recognised(1), recognised(65_536)]).toEqual([name, name]);
});

test('Kafka, whose first bytes are the least distinct, is tested last', () => {
  expect(registry.protocols.findLast(({ recognise }) => recognise !== undefined)?.name).toBe('kafka');
});
