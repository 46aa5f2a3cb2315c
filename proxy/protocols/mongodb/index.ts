import { messageProtocol } from '../../messages/index.ts';
import type { FirstBytes } from '../../protocol.ts';
import { headerBytes, lengthOf, opcodeOf, opcodes } from './message.ts';
import { MongoReader } from './reader.ts';

/** The client speaks first, and never compresses its hello. */
export function recognise({ fromCaller, fromCallee }: FirstBytes): boolean | undefined {
  if (fromCaller.length === 0 && fromCallee.length > 0) return false;
  // The upper bytes of the length and `responseTo` rule out most other protocols before a header is complete.
  if ((fromCaller[3] ?? 0) !== 0 || fromCaller.subarray(8, 12).some((byte) => byte !== 0)) return false;
  if (fromCaller.length < headerBytes) return undefined;
  const opcode = opcodeOf(fromCaller);
  return lengthOf(fromCaller, 0) !== undefined && (opcode === opcodes.query || opcode === opcodes.message);
}

export const mongodb = messageProtocol(
  {
    name: 'mongodb',
    description: 'MongoDB, with every command as a request, such as insert or commitTransaction.',
    rewrites: ['fail'],
    recognise,
  },
  (context) => new MongoReader(context),
);
