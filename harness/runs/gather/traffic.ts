/** Reads the traffic of a run from its file. */

import type { RunOutline, TrafficRecord } from '../../../core/evidence/index.ts';
import { readJsonLines } from '../../../core/history/index.ts';
import type { Secrets } from '../../../core/secrets/index.ts';
import type { Registry } from '../registry.ts';
import { trafficColumns } from './traffic-columns.ts';

interface Reading {
  readonly complete?: (record: TrafficRecord) => TrafficRecord;
  readonly secrets?: Secrets | undefined;
}

/**
 * Returns only the records that a checker reads. A long run has far more traffic than that, and all of it would fill
 * the memory. `complete` may add properties to a record. With `secrets`, checkers get what was sent, and not its masks.
 */
export async function readTraffic(
  file: string,
  { checkers }: Pick<Registry, 'checkers'>,
  run: RunOutline,
  { complete = (record) => record, secrets }: Reading = {},
): Promise<readonly TrafficRecord[]> {
  const isRead = trafficFilter({ checkers }, run);
  const store = trafficColumns();
  const needed: TrafficRecord[] = [];
  await readJsonLines(file, (value) => {
    const record = (secrets?.originals.size ? secrets.revealed(value) : value) as TrafficRecord;
    if (isRead(record)) needed.push(store(complete(record)));
  });
  return needed;
}

/** Does a checker read this record? Must be asked about the records of one run, in their order. */
export function trafficFilter(
  { checkers }: Pick<Registry, 'checkers'>,
  run: RunOutline,
): (record: TrafficRecord) => boolean {
  const readers = checkers.flatMap(({ reads, selects }) => [
    ...(reads === undefined ? [] : [reads]),
    ...(selects === undefined ? [] : [selects(run)]),
  ]);
  // Every reader is asked, since some remember the earlier records.
  return (record) => readers.filter((reads) => reads(record)).length > 0;
}
