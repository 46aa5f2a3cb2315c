/** After the load: waits for late effects, and completes the recording. */
import { maxOf } from '../../../core/util/extremes.ts';
import { type LearningContext, learnSideEffects } from '../../baseline/index.ts';
import type { Run } from '../../run/index.ts';
import type { JudgedLoad, RecordedCustomer } from '../verdict/index.ts';
import type { Audit, Look } from './audit.ts';
import { disturbancesIn } from './bookkeeping.ts';
import type { Crowd } from './crowd.ts';
import { storiesOf, withRequests } from './stories.ts';

/** `isWhole`: all nodes run. Throws a `Halt` if a store can no longer be read. */
export async function conclude(
  run: Run,
  context: LearningContext,
  audit: Audit,
  crowd: Crowd,
  isWhole: boolean,
): Promise<JudgedLoad> {
  const look = await finalLook(run, context, audit, crowd, isWhole).catch((error: unknown) => {
    // Later customers may have been cut off in mid-work, but what the run had found until then must not be lost.
    if (!run.signal.aborted || audit.lastRest === undefined) throw error;
    const { recording } = audit.lastRest;
    const doubts = [
      ...recording.doubts,
      `only the first ${recording.customers.length} customers were judged, since the run was stopped`,
    ];
    return { ...audit.lastRest, recording: { ...recording, doubts } };
  });
  const findings = look.findings.map((finding) => withRequests(finding, look, crowd));
  const stories = await storiesOf({ ...look, findings }, run.seen.faults, context.instance);
  return { ...audit.judge({ ...look.recording, stories }), findings };
}

async function finalLook(
  run: Run,
  context: LearningContext,
  audit: Audit,
  crowd: Crowd,
  isWhole: boolean,
): Promise<Look> {
  const { instance, changeLog } = context;
  const { faults } = run.seen;
  const { recorder } = audit;
  for (const fault of faults) recorder.faults.add(fault);
  const planned = recorder.faults.records.filter((_, at) => !recorder.faults.recorded[at]?.isRepeat);
  await instance.system.settler.outlastTimers(maxOf([0, ...planned.map(({ healedAt = 0 }) => healedAt)]), run.signal);
  const doubt = doubtOnService(await audit.rest(), crowd, instance.system.ends);
  if (doubt !== undefined) recorder.doubts.add(doubt);
  recorder.crowd = { ...recorder.crowd, isPartlyUnseen: !isWhole };
  if (audit.busy !== undefined) recorder.doubts.add(`the system never became quiet: ${audit.busy.text}`);

  const { latest } = changeLog;
  let look = await audit.look(latest);
  for (const disturbance of disturbancesIn(faults, instance))
    if (await learnSideEffects(context, disturbance, look.observed.strays)) look = await audit.look(latest);
  return look;
}

/** With fewer, the end of the load or a passing error may be the reason. */
const unservedLeast = 5;

/** Customers who send nothing, or are all turned away, leave nothing that could be wrong. */
function doubtOnService(
  { recording: { customers, outages, doubts } }: Look,
  crowd: Crowd,
  ends: readonly { readonly at: number }[],
): string | undefined {
  if (outages.length + doubts.length > 0) return undefined;
  const complaints = crowd.customers.map(({ complaint }) => complaint);
  // A node that has ended refuses connections until it is ready again, and then no request is seen.
  const mayBeRefused = ({ blame, from, to }: RecordedCustomer): boolean => {
    const servedAt = customers.findLast((one) => one.outcome === 'served' && one.from < from)?.from ?? 0;
    return blame?.is === 'exposed' || ends.some(({ at }) => at > servedAt && at < to);
  };
  const idle = customers.flatMap((one, at) =>
    complaints[at]?.told === 'nothing sent' && !mayBeRefused(one) ? complaints[at] : [],
  );
  if (idle.length >= unservedLeast)
    return `the command has sent no request for ${idle.length} customers: ${idle[0]?.text}`;
  const last = complaints.slice(-unservedLeast);
  return last.every(Boolean) ? `the last customers were not served: ${last[0]?.text}` : undefined;
}
