/** Collects the parts of a request or response that a fault rewrites, because a reader needs all of it for that. */
import type { Exchange } from './exchange.ts';
import type { MessageReader, Part, ResponseSummary } from './reader.ts';

/** A larger message passes as it is. */
const collectedBytesMax = 1024 * 1024;

const sizeOf = (parts: readonly Buffer[]): number => parts.reduce((sum, { length }) => sum + length, 0);

/** Returns what passes now; `undefined` while the rest of the request is awaited. */
export function rewriteRequest(reader: MessageReader, id: number, exchange: Exchange, part: Part): Buffer | undefined {
  const does = exchange.action?.does;
  if ((does !== 'fail' && does !== 'deadlock' && does !== 'redeliver') || exchange.isBegun) return part.bytes;
  exchange.collected.push(part.bytes);
  const isPossible = exchange.request.offers?.includes(does) === true && part.cancels === undefined;
  if (isPossible && part.isLast === undefined && sizeOf(exchange.collected) <= collectedBytesMax) return undefined;
  const bytes = Buffer.concat(exchange.collected.splice(0));
  const rewriting = isPossible && part.isLast !== undefined ? reader.rewrite?.(id, does, bytes) : undefined;
  exchange.rewriting = rewriting;
  if (rewriting === undefined) exchange.action = undefined;
  return rewriting?.request ?? bytes;
}

/** Returns what passes now; `undefined` while the rest of the response is awaited. */
export function rewriteResponse(
  exchange: Exchange,
  part: Part,
): { readonly bytes: Buffer; readonly answer?: ResponseSummary } | undefined {
  const { rewriting, collected } = exchange;
  if (rewriting?.response === undefined) return part;
  collected.push(part.bytes);
  if (part.isLast === undefined && sizeOf(collected) <= collectedBytesMax) return undefined;
  const bytes = Buffer.concat(collected.splice(0));
  if (part.isLast !== undefined) return rewriting.response(bytes, part.answer ?? { status: 200 });
  exchange.rewriting = undefined;
  exchange.action = undefined;
  return { bytes };
}
