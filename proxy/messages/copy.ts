/** Collects a request while it passes, and makes the copy that a fault delivers a second time. */
import type { Link } from '../protocol.ts';
import { type Copy, handOver } from '../second-delivery.ts';
import { type Exchange, recordOf, startExchange } from './exchange.ts';
import type { MessageReader, Part } from './reader.ts';

/** No protocol repeats a request that is as large as this. */
const keptBytesMax = 1024 * 1024;

export function keepForCopy(reader: MessageReader, id: number, exchange: Exchange, { bytes, isLast }: Part): void {
  if (exchange.action?.does !== 'repeat' || exchange.requestBytes > keptBytesMax) return;
  exchange.collected.push(bytes);
  if (isLast !== undefined) exchange.again = reader.repeat?.(id, Buffer.concat(exchange.collected.splice(0)));
}

/** Past its first window, a caller of HTTP/2 waits for the callee, which a captured request doesn't reach. */
const capturedBytesMax = 65_535;

/** Collects a request that doesn't pass. Returns whether it is complete, or too large. */
export function capture(reader: MessageReader, id: number, exchange: Exchange, part: Part, link: Link): boolean {
  if (exchange.requestBytes > capturedBytesMax) return true;
  exchange.collected.push(part.bytes);
  if (part.isLast === undefined) return false;
  const request = Buffer.concat(exchange.collected.splice(0));
  const copies = [reader.repeat?.(id, request), reader.repeat?.(id, request)];
  if (copies[0] !== undefined)
    handOver(exchange.action, (number) => takeCopy({ ...exchange, again: copies[number] }, link.now()), link);
  return true;
}

/** `undefined`: there is none, or it has been taken. */
export function takeCopy(original: Exchange, receivedAt: number): Copy | undefined {
  const { request, action, journeys, again } = original;
  if (again === undefined) return undefined;
  original.again = undefined;
  const call = startExchange({ ...request, receivedAt }, action, journeys);
  call.requestBytes = again.bytes.length;
  call.isBegun = true;
  again.reader.fromCaller(again.bytes);
  return {
    call,
    bytes: again.bytes,
    read(received) {
      const parts = received === 'end' ? [] : again.reader.fromCallee(received);
      for (const { id, bytes, answer } of parts ?? []) {
        if (id !== undefined) call.responseBytes += bytes.length;
        call.answer ??= answer;
      }
      if (call.answer !== undefined) return 'complete';
      return parts === undefined || parts.at(-1)?.isOpaque ? 'malformed' : 'open';
    },
    recordOf: (outcome, endedAt) => recordOf(call, outcome, endedAt),
  };
}
