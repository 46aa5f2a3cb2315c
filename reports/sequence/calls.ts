/** Finds a subject's calls of stand-ins, and their requests in the traffic. */
import { createHash } from 'node:crypto';
import path from 'node:path';
import type { TrafficRecord } from '../../core/evidence/index.ts';
import type { Subject } from '../../core/evidence/journeys.ts';
import { isMail } from '../../core/evidence/mails.ts';
import type { StandInCall } from '../../core/evidence/stand-ins.ts';
import { hasMask } from '../../core/secrets/index.ts';
import { eachLine, isAloneAt, mentionOf, parseLine } from './search.ts';

const callsMax = 1000;

export async function findCalls(runDirectory: string, subject: Subject): Promise<readonly StandInCall[]> {
  const mention = mentionOf(subject);
  const calls: StandInCall[] = [];
  await eachLine(path.join(runDirectory, 'stand-ins.jsonl'), (line) => {
    const call = parseLine(line) as StandInCall | undefined;
    if (call === undefined || calls.length >= callsMax) return;
    const headers = Object.values({ ...call.headers, 'content-length': '' });
    if (isAloneAt(subject, call.at) || mention.test([call.id, call.path, call.body, ...headers].join(' ')))
      calls.push(call);
  });
  return calls;
}

/** The two files share no id. Under load many calls overlap in time, so the bodies must be the same too. */
export function isRecordOf(call: StandInCall, record: TrafficRecord): boolean {
  const { to, method, receivedAt, endedAt, requestDigest } = record;
  if (call.at < receivedAt || call.at > endedAt) return false;
  // A mail's call names the role of a node that got it, and has no body as it was sent.
  if (isMail(call)) return record.protocol === 'smtp' && record.path === call.path;
  if (to !== call.standIn || method !== call.method) return false;
  if (record.path.split('?')[0] !== call.path.split('?')[0]) return false;
  if (record.idempotencyKey !== undefined && !Object.values(call.headers).includes(record.idempotencyKey)) return false;
  // The digest is that of the body as it was sent.
  if (hasMask(call.body)) return true;
  return createHash('sha256')
    .update(call.body)
    .digest('hex')
    .startsWith(requestDigest ?? '');
}
