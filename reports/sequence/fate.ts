/** What became of a request, in words. */
import { copyLabel, type TrafficRecord } from '../../core/evidence/index.ts';
import { cancelledStatus } from '../../core/evidence/traffic.ts';
import { formatLatency } from '../text/format.ts';

export const nameOf = ({ name, method, path }: TrafficRecord): string => name ?? `${method} ${path}`;

export const isHit = ({ faults }: TrafficRecord): boolean => faults.length > 0;

/** The callee responded, but the caller didn't get all of the response. */
export const lostResponse = ({ outcome, respondedAt }: TrafficRecord): boolean =>
  outcome !== 'completed' && respondedAt !== undefined;

/**
 * Of a `lostResponse`. The record doesn't say when a caller left: it may have timed out, or have read the status and
 * not waited for the body.
 */
export const fateOfResponse = ({ outcome, faults }: TrafficRecord): string =>
  outcome === 'caller-closed' && !faults.includes('response-dropped') ? 'the caller hung up before its end' : 'lost';

export function neverArrived({ outcome, forwardedAt, status, faults }: TrafficRecord): boolean {
  if (faults.includes('ack-lost')) return true;
  return outcome !== 'completed' && outcome !== 'callee-closed' && forwardedAt === undefined && status === undefined;
}

/** The caller has a reason to try again. */
export function hasFailed(record: TrafficRecord): boolean {
  const { outcome, status = 200 } = record;
  return outcome !== 'completed' || status >= (isHit(record) ? 400 : 500) || neverArrived(record);
}

const withoutResponse: Readonly<Record<TrafficRecord['outcome'], string | undefined>> = {
  completed: undefined,
  dropped: undefined,
  'caller-closed': 'the caller hung up',
  'callee-closed': 'connection closed',
  'callee-refused': 'connection refused',
};

/** Other protocols have a status only in our records, so it would mean nothing to the reader. */
export function outcomeOf({ protocol = 'http1', status, problem, outcome }: TrafficRecord): string | undefined {
  if (status === undefined) return withoutResponse[outcome];
  if (protocol.startsWith('http')) return `${status} ${problem ?? ''}`.trimEnd();
  if (status === cancelledStatus) return 'the caller hung up';
  return status < 400 ? undefined : `error ${problem ?? ''}`.trimEnd();
}

/** Completes "the request was …". Labels are free text, since users define faults too. So the record speaks first. */
export function faultOf(record: TrafficRecord): string | undefined {
  const { faults, receivedAt, forwardedAt = receivedAt } = record;
  const [label] = faults;
  if (label === undefined || faults.includes(copyLabel)) return undefined;
  if (label === 'crash-point') return 'the point at which a node was stopped';
  if (neverArrived(record)) return 'lost';
  if (label === 'held') return `held for ${formatLatency(forwardedAt - receivedAt)}`;
  if (label === 'error-injected') return 'answered with an injected error';
  if (/^[a-z]+ed$/.test(label)) return label;
  return lostResponse(record) ? undefined : `hit by ${label}`;
}
