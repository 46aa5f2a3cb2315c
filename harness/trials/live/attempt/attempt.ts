/**
 * An attempt is one customer's journey, usually under a failure or in a race, until its ending is clear. It starts no
 * other attempt. What differs between trials is in `kinds/`.
 */
import { isDeepStrictEqual } from 'node:util';
import { isOpen, storeObservation } from '../../../../checkers/effects/index.ts';
import { defined } from '../../../../core/util/defined.ts';
import { nsOf } from '../../../../core/util/nanoseconds.ts';
import { entriesOf } from '../../verdict/index.ts';
import { ageingOf } from './ageing.ts';
import { asFault } from './as-fault.ts';
import { recordEnds, recordLateEnds } from './ends.ts';
import { watchForExamples } from './examples/index.ts';
import { HeldWork } from './held/index.ts';
import type { Injected } from './inject.ts';
import type { Instances } from './instances.ts';
import { stillBroken } from './invariants.ts';
import { kindOf } from './kinds/index.ts';
import type { AttemptKind } from './kinds/kind.ts';
import { recordLate } from './late.ts';
import { watchForStack } from './logged-stack.ts';
import { failedTestOf } from './look.ts';
import { readBack } from './read-back.ts';
import { tryAgain } from './second-try/index.ts';
import { KeptRequests } from './second-try/request.ts';
import { Settling } from './settling.ts';
import { learnLeaseRows } from './timers.ts';
import type { Attempt, AttemptContext, NumberedAttempt, Outcome } from './types.ts';

export async function makeAttempt(instances: Instances, wanted: Attempt): Promise<Outcome> {
  // 1. Prepare: have a system that runs. After a reset, this starts a new one.
  const context = await instances.open();
  const { log, timesheet } = context.recorder;
  const attempt = { ...wanted, number: entriesOf(log, 'attempted').length + 1 };
  const kind = kindOf(attempt);
  const fromMs = Date.now();
  learnLeaseRows(context);
  const isJudged = attempt.trial !== undefined && !attempt.isUnjudged;
  const requests = isJudged && kind.isTriedAgain && !attempt.isParked ? new KeptRequests(context.instance) : undefined;
  const keepStack = await watchForStack(context, attempt);

  const examples = await watchForExamples(context, isJudged && attempt.trial ? [attempt.trial] : []);
  let reopen = (): void => undefined;
  const ofStores = await sparingLaterTrials(context, attempt, kind, async () => {
    const ageing = ageingOf(context, attempt);
    const isScreened = attempt.purpose === 'trial' && attempt.mode === undefined;
    const held = await HeldWork.begin(context, attempt.trial ? (isScreened ? 'screened' : 'repeated') : 'none');
    const settling = new Settling(context, attempt, ageing, held);

    // 2. Visit: the customer makes the journey, while the failure is armed or the race is scheduled.
    const visit = (): Promise<Injected> => kind.visit(context, attempt, ageing, held);
    const visited = await timesheet
      .during('visit', kind.armsFaults ? visit : () => asFault(context, attempt, visit))
      .finally(requests?.stop);

    reopen = context.changeLog.mark();

    // 3. Settle: look at the stores until they are as expected, or have stayed wrong for long enough.
    return settling.after(visited);
  }).finally(examples?.stop);

  await keepStack(ofStores);

  // 4. Observe: send the customer's reads again, then its failed step, and write into the log what was seen. Whether
  // that counts for the trial, the task decides afterwards (`trials/keep.ts`).
  const isReadBack = kind.isReadBack !== false && isJudged;
  const read = isReadBack
    ? await timesheet.during('reading back', () => readBack(context, attempt, ofStores))
    : ofStores;
  const judged = requests
    ? await timesheet.during('second try', () => tryAgain(context, attempt, read, requests, reopen))
    : read;
  const outcome = await timesheet.during('visit', () => afterCleanUp(context, attempt, judged));
  record(context, attempt, outcome);
  if (isJudged) context.openEndings.add(attempt.learned, outcome, fromMs);
  if (attempt.trial && !isOpen(outcome.finding)) await examples?.take({ ...outcome, trial: attempt.trial });
  if (!attempt.isUnjudged) await conclude(context, attempt, kind, outcome);
  return outcome;
}

/** A test that has waited before its clean-up tells only now whether it has passed. */
async function afterCleanUp(context: AttemptContext, { learned }: Attempt, outcome: Outcome): Promise<Outcome> {
  const { instance, oracle } = context;
  const ended = (await instance.cleanUp(!isOpen(outcome.finding))) ?? outcome.seen;
  const { steps } = ended;
  const failedTest = outcome.hasOutlastedPolls ? undefined : failedTestOf(learned, ended);
  const seen = { ...outcome.seen, steps, failedTest };
  if (seen.race !== undefined || isDeepStrictEqual(seen, outcome.seen)) return outcome;
  const { finding, compared } = oracle.assess(seen);
  return { ...outcome, seen, finding, compared, findingInStores: finding, visit: { ...outcome.visit, steps } };
}

/** Restores the stores after a `t.race`. In an optional trial, a missing route of a stand-in costs only that trial. */
function sparingLaterTrials(
  { instance, sameStart }: AttemptContext,
  { trial }: Attempt,
  kind: AttemptKind,
  work: () => Promise<Outcome>,
): Promise<Outcome> {
  const excused = trial?.isOptional ? () => instance.optionally(work) : work;
  return kind.isRestored ? sameStart.around(excused) : excused();
}

function record(context: AttemptContext, { number, purpose, trial, learned }: NumberedAttempt, outcome: Outcome): void {
  // Responses may hold secrets under any name, so they are stored only if they show something.
  const { readBack: _, ...withoutReads } = outcome.seen;
  const seen = storeObservation(outcome.oddReads?.length ? outcome.seen : withoutReads);
  const { subject, compared, faults } = outcome;
  const customer = context.load && {
    ...{ key: subject.journey ?? `attempt-${number}`, journey: learned.name },
    ...{ from: nsOf(outcome.beganMs), to: nsOf(outcome.endedMs) },
    outcome: compared.told === 'success' ? ('served' as const) : ('failed' as const),
  };
  const ofLoad = customer && defined({ customer, faults: outcome.missed === undefined ? faults : undefined });
  context.recorder.add({
    is: 'attempted',
    attempt: number,
    purpose,
    ...defined({ trial: trial?.name }),
    seen,
    ...ofLoad,
  });
  recordLate(context, outcome.late);
}

/** Keeps what later attempts and checks need of this one. */
async function conclude(context: AttemptContext, attempt: Attempt, kind: AttemptKind, outcome: Outcome): Promise<void> {
  const { finding, mistake, visit } = outcome;
  if (!kind.isRestored) await context.sameStart.forget(attempt.trial !== undefined);
  if (finding === undefined && outcome.course?.isComplete !== false)
    context.masks.references.learnExpected(outcome.changes);
  if (attempt.trial !== undefined || kind.mayEndNodes) await recordEnds(context, attempt.trial?.name);
  else await recordLateEnds(context);
  const hasCheckHeld = finding?.hasFailedCheck !== true && mistake === undefined;
  if (kind.isCheckedAgain === false || !hasCheckHeld || (visit.recheck ?? context.invariants) === undefined) return;
  context.heldChecks.set(attempt, async () => {
    const broken = await stillBroken(context, visit);
    return broken ? { is: 'failed', message: broken.failedCheck } : ((await visit.recheck?.()) ?? { is: 'held' });
  });
}
