/** Keeps the story of a trial short where services renew leases and write to quorums by HTTP. */
import type { TrafficRecord } from '../../../core/evidence/index.ts';
import { fanOutNs } from '../../plan/index.ts';
import { type Background, requestName } from '../../workloads/index.ts';

/** For one story. Leaves out background traffic, shows a request to a quorum once, and names it as its seam. */
export function reteller(
  background: Background,
  roleOf: (node: string) => string,
): (record: TrafficRecord) => TrafficRecord | undefined {
  const firsts = new Map<string, TrafficRecord>();
  const isIdle = (record: TrafficRecord): boolean =>
    record.transaction === undefined && background.includes(record) && background.isUsual(record);
  return (given) => {
    // To let polls take turns is no fault.
    const record = { ...given, faults: given.faults.filter((one) => one !== 'in-turn') };
    const { protocol, from, to, path, requestDigest, attempt, status, faults, receivedAt } = record;
    // Otherwise the next poll after a failure would count as a second attempt.
    if (protocol !== 'http1') return faults.length === 0 && isIdle(record) ? undefined : record;
    // A link that is down drops the background too.
    if (background.includes(record) && faults.every((one) => one === 'request-dropped')) return undefined;
    const name = requestName(record);
    if (name === record.name) return record;
    const key = [from, roleOf(to), path, requestDigest, attempt, status, faults].join(' ');
    const first = firsts.get(key);
    if (first !== undefined && first.to !== to && receivedAt - first.receivedAt < fanOutNs) return undefined;
    firsts.set(key, record);
    return { ...record, name };
  };
}
