/** The records of an acceptor's log, as text. */
import type { Ballot } from './ballot.ts';
import type { Envelope } from './protocol.ts';
import { SealedEnvelope } from './sealed.ts';

/** A log record. Each record replaces a part of the state, so replaying it twice is harmless. */
export type LogEntry =
  | { readonly type: 'promise'; readonly key: string; readonly ballot: Ballot }
  | { readonly type: 'accept'; readonly key: string; readonly ballot: Ballot; readonly envelope: Envelope }
  | { readonly type: 'fence'; readonly scope: string; readonly token: number };

/** One line of JSON. A sealed value follows on a second line, so that nothing in it can keep the log from opening. */
export function encodeEntry(entry: LogEntry): string {
  if (entry.type !== 'accept' || !(entry.envelope instanceof SealedEnvelope)) return JSON.stringify(entry);
  const { operationIds, open, valueText } = entry.envelope;
  return `${JSON.stringify({ ...entry, envelope: { operationIds, open } })}\n${valueText}`;
}

export function decodeEntry(record: string): LogEntry {
  const lineEnd = record.indexOf('\n');
  if (lineEnd === -1) return JSON.parse(record) as LogEntry;
  const entry = JSON.parse(record.slice(0, lineEnd)) as LogEntry & { readonly type: 'accept' };
  return { ...entry, envelope: new SealedEnvelope(entry.envelope, record.slice(lineEnd + 1)) };
}
