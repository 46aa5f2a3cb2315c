/** The header and body of a message, as far as its record needs them. */
import { crc32 } from 'node:zlib';
import type { Fields } from './fields.ts';

/** So much of a body goes into its checksum. The rest streams through. */
const sampleBytesMax = 4096;

const flags = {
  contentType: 0x8000,
  contentEncoding: 0x4000,
  headers: 0x2000,
  deliveryMode: 0x1000,
  priority: 0x0800,
  correlationId: 0x0400,
  replyTo: 0x0200,
  expiration: 0x0100,
  messageId: 0x0080,
} as const;
const persistentMode = 2;
/** Names in a table, each with its length before it. */
const routingHeaders = [Buffer.from('\x02CC'), Buffer.from('\x03BCC')];
const deathHeader = Buffer.from('\x07x-death');

export interface Content {
  readonly bodyBytes: number;
  readonly isPersistent: boolean;
  /** Its headers may name further routing keys. */
  readonly hasCopies: boolean;
  /** It has been in another queue. If it comes back from there, the broker doesn't mark it as redelivered. */
  readonly wasDeadLetter: boolean;
  readonly ids: readonly string[];
  readonly headers: Buffer | undefined;
  /** Its `expiration`. */
  readonly lifeMs: number | undefined;
  /** Of the body so far. Headers are left out, because a quorum queue counts deliveries there. */
  checksum: number;
  /** How much of the body the checksum still needs. */
  sampleBytesLeft: number;
}

export function readContent(header: Fields, needsChecksum: boolean): Content {
  const bodyBytes = header.skip(4).longLong();
  const present = header.short();
  const text = (flag: number): string => ((present & flag) === 0 ? '' : header.shortString());
  const skipText = (flag: number): void => {
    if ((present & flag) !== 0) header.skip(header.octet());
  };
  skipText(flags.contentType);
  skipText(flags.contentEncoding);
  const headers = (present & flags.headers) === 0 ? undefined : header.table();
  const isPersistent = (present & flags.deliveryMode) !== 0 && header.octet() === persistentMode;
  if ((present & flags.priority) !== 0) header.skip(1);
  const correlationId = text(flags.correlationId);
  skipText(flags.replyTo);
  const lifeMs = Number(text(flags.expiration)) || undefined;
  const ids = [text(flags.messageId), correlationId].filter((id) => id !== '');
  const hasCopies = headers !== undefined && headers.length > 0 && routingHeaders.some((one) => headers.includes(one));
  const sampleBytesLeft = needsChecksum ? Math.min(bodyBytes, sampleBytesMax) : 0;
  const wasDeadLetter = headers?.includes(deathHeader) === true;
  return { bodyBytes, isPersistent, hasCopies, wasDeadLetter, ids, headers, lifeMs, checksum: 0, sampleBytesLeft };
}

export function sample(content: Content, bytes: Buffer, from: number, count: number): void {
  const taken = Math.min(count, content.sampleBytesLeft);
  if (taken === 0) return;
  content.checksum = crc32(bytes.subarray(from, from + taken), content.checksum);
  content.sampleBytesLeft -= taken;
}
