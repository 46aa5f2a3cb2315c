/**
 * Asks checks until they hold. One that fails is a violation only once the horizon has passed without work, because the
 * system may still be about to put things right. If it never stops working, nothing is known.
 */
import type { CheckOutcome, JourneysEvidence } from '../../../core/evidence/journeys.ts';
import { within } from '../../../core/util/deadline.ts';
import { messageOf } from '../../../core/util/message-of.ts';
import { nsOf } from '../../../core/util/nanoseconds.ts';
import type { JourneyOutline, Performance } from '../../workloads/index.ts';
import type { Run } from '../run.ts';
import type { Stage } from './index.ts';
import { noteAfterMs } from './patience.ts';

export interface Check {
  readonly outline: JourneyOutline;
  /** Absent: it is a `checkAll`. */
  readonly of?: Performance;
  outcome: CheckOutcome;
  askedAt: number;
  hasFoundNothing?: boolean;
}

type Setting = Pick<Run, 'clock' | 'signal' | 'observer'>;

const atOnce = 16;
const notAsked: CheckOutcome = { is: 'error', message: 'the run ended before it was asked' };

export const checksOf = (journeys: Iterable<Performance>): Check[] =>
  [...journeys].flatMap((of) =>
    of.outline.hasCheck ? { outline: of.outline, of, outcome: notAsked, askedAt: 0 } : [],
  );

export const totalsOf = (outlines: Iterable<JourneyOutline>): Check[] =>
  [...outlines].flatMap((outline) => (outline.hasCheckAll ? { outline, outcome: notAsked, askedAt: 0 } : []));

/** The system should be quiet. */
export async function settleChecks(run: Setting, stage: Stage, checks: readonly Check[]): Promise<void> {
  const { signal, observer } = run;
  const { settler, activity, horizonMs } = stage;
  const failing = (): readonly Check[] => checks.filter(({ outcome }) => outcome.is === 'failed');
  await askAll(run, stage, checks);
  const wait = settler.beginWait();
  const noteAt = run.clock.now() + nsOf(Math.min(noteAfterMs, horizonMs / 2));
  for (let hasNoted = false; failing().length > 0;) {
    if (!hasNoted && run.clock.now() > noteAt) {
      hasNoted = true;
      observer.note(
        `${failing().length} of ${checks.length} checks fail so far; asking again until ${horizonMs / 1000} s pass without work (--horizon)`,
      );
    }
    await wait.pause();
    const asked = failing();
    const { isHorizonOver, isOverdue } = await wait.look(() => askAll(run, stage, asked));
    const hasProgress = failing().length < asked.length;
    if (hasProgress) wait.markProgress();
    else if (isHorizonOver) return;
    if (signal.aborted) leaveOpen(failing(), 'the wait was stopped before the horizon');
    else if (isOverdue && !hasProgress) leaveOpen(failing(), `the system was still at work: ${activity.ongoing.text}`);
  }
}

export function leaveOpen(checks: readonly Check[], reason: string): void {
  for (const check of checks) {
    const { outcome } = check;
    if (outcome.is === 'failed')
      check.outcome = { ...outcome, is: 'error', message: `it failed (${outcome.message}), but ${reason}` };
  }
}

export async function askAll({ clock }: Setting, stage: Stage, checks: readonly Check[]): Promise<void> {
  const askedAt = clock.now();
  await stage.inform().catch(() => undefined);
  let hung = 0;
  const work = async (queue: Iterable<Check>): Promise<void> => {
    for (const check of queue) {
      check.askedAt = askedAt;
      try {
        if (hung >= atOnce) throw new Error(`it was not asked, because ${atOnce} others had hung`);
        check.outcome = await within(check.outline.timeoutMs, ask(stage, check));
      } catch (error) {
        if (error instanceof DOMException) hung += 1;
        check.outcome = { is: 'error', message: messageOf(error) };
      }
    }
  };
  const single = checks.filter(({ of }) => of !== undefined).values();
  await Promise.all(Array.from({ length: atOnce }, () => work(single)));
  await work(checks.filter(({ of }) => of === undefined));
}

async function ask({ performer }: Stage, check: Check): Promise<CheckOutcome> {
  if (check.of === undefined) return performer('checkAll', check.outline.handle);
  const { record, steps } = check.of;
  const answer = await performer('check', { key: record.key, ok: record.ok, steps, alone: record.alone });
  record.words = answer.words;
  check.hasFoundNothing = answer.hasFoundNothing;
  return answer.check;
}

export function evidenceOf(stage: Stage, journeys: Iterable<Performance>, checks: readonly Check[]): JourneysEvidence {
  const outcomes = new Map(checks.map(({ of, outcome }) => [of, { check: outcome }]));
  return {
    horizonMs: stage.horizonMs,
    performed: [...journeys].map((journey) => ({ ...journey.record, ...outcomes.get(journey) })),
    totals: checks.flatMap(({ of, outline, outcome }) =>
      of === undefined ? { name: outline.name, check: outcome } : [],
    ),
    doubts: [...stage.standIns.mistakes, ...stage.doubts],
  };
}
