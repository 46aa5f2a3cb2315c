/**
 * Makes a publish fail with a nack. The broker must still count the publish, or all later confirms would be off by one,
 * and the lost message would be confirmed. So it gets the message with a routing key of no queue, and its ack becomes a
 * nack.
 */
import type { Rewriting } from '../../messages/index.ts';
import type { Publish } from './confirms.ts';
import { frameEnd, frameHeadBytes, frameTypes } from './frames.ts';
import { methods } from './methods.ts';

/** Clients can't declare a queue whose name begins with `amq.`. */
const nowhere = 'amq.seamproof.nowhere';
/** A reserved short, the default exchange, the routing key, and no flags: the message must not be returned. */
const toNowhere = Buffer.from([0, 0, 0, nowhere.length, ...Buffer.from(nowhere), 0]);

function methodFrame(channel: number, method: number, fields: Buffer): Buffer {
  const head = Buffer.alloc(frameHeadBytes + 4);
  head.writeUInt8(frameTypes.method, 0);
  head.writeUInt16BE(channel, 1);
  head.writeUInt32BE(4 + fields.length, 3);
  head.writeUInt32BE(method, frameHeadBytes);
  return Buffer.concat([head, fields, Buffer.of(frameEnd)]);
}

function confirmFrame(channel: number, method: number, tag: number, isMultiple: boolean): Buffer {
  const fields = Buffer.alloc(9, isMultiple ? 1 : 0);
  fields.writeBigUInt64BE(BigInt(tag));
  return methodFrame(channel, method, fields);
}

export function nackOf(publish: Publish, channel: number, request: Buffer): Rewriting {
  publish.isRerouted = true;
  const content = request.subarray(frameHeadBytes + request.readUInt32BE(3) + 1);
  return {
    request: Buffer.concat([methodFrame(channel, methods.publish, toNowhere), content]),
    response: (bytes, answer) => {
      // The channel was closed instead.
      if (answer.status !== 200 && answer.problem !== 'nack') return { bytes, answer: { ...answer, effect: 'none' } };
      const frames = [confirmFrame(channel, methods.nack, publish.tag, false)];
      // Earlier publishes that shared this confirm still get theirs.
      if (publish.lastSoundTag !== undefined)
        frames.push(confirmFrame(channel, bytes.readUInt32BE(frameHeadBytes), publish.lastSoundTag, true));
      return { bytes: Buffer.concat(frames), answer: { status: 500, problem: 'nack', effect: 'none' } };
    },
  };
}
