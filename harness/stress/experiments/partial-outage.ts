/**
 * One customer who is well shows no more than that some are. A broken connection in a pool may fail every second one
 * for good.
 */
import { recoveredShare } from '../../../core/evidence/storm.ts';
import { defaults } from '../../config/index.ts';
import type { RecordedCustomer } from '../verdict/index.ts';
import type { Bench } from './bench.ts';

const sample = 10;
const failedMax = Math.round((1 - recoveredShare) * sample);

const failedAmong = (some: readonly RecordedCustomer[]): number =>
  some.filter(({ outcome }) => outcome === 'failed').length;

export async function checkForPartialOutage(bench: Bench): Promise<void> {
  const { audit, baselines, crowd, run } = bench.parts;
  const { faults, doubts } = audit.recorder;
  const { customers } = (await audit.look()).recording;
  // Those have met a node that was starting again.
  const unheard = new Set(
    crowd.customers.flatMap(({ key, complaint }) => (complaint?.told === 'nothing sent' ? key : [])),
  );
  const bystanders = customers.filter(({ key, blame }) => (blame?.is ?? 'later') === 'later' && !unheard.has(key));
  if (failedAmong(bystanders.slice(-sample)) <= failedMax) return;

  const before = customers.filter(({ to }) => to < (faults.records[0]?.startedAt ?? 0));
  if (failedAmong(before) > (1 - recoveredShare) * before.length) {
    const text = `${failedAmong(before)} of ${before.length} customers were not served even before any fault, so a partial outage would not show; try a lower --rate`;
    run.remarks.add({ text, preventsValid: false });
    return;
  }

  const { recoverWithinMs = defaults.recoverWithinMs } = run.config;
  let failed = 0;
  for (const pauseMs of [0, recoverWithinMs / 4, (3 * recoverWithinMs) / 4]) {
    await run.clock.sleep(pauseMs, run.signal);
    const { recording } = await bench.sendControls(Math.ceil(sample / baselines.journeys.length));
    failed = failedAmong(recording.customers.slice(-sample));
    if (failed <= failedMax) return;
  }
  const symptom = crowd.customers.findLast(({ complaint }) => complaint)?.complaint?.text;
  doubts.add(
    `long after ${faults.records.at(-1)?.id}, ${failed} of ${sample} customers are still not served: ${symptom}`,
  );
}
