/** One visit under the failures of a trial, until its ending is clear. `next-step.ts` decides when that is. */
import type { CheckOutcome, Subject } from '../../../core/evidence/journeys.ts';
import type { Rulings } from '../../explore/endings/accept-file.ts';
import type { Change } from '../../explore/endings/changes.ts';
import { type Comparison, compare, type Differences } from '../../explore/endings/compare.ts';
import { judge } from '../../explore/endings/judge.ts';
import { leaveSenderInDoubt } from '../../explore/endings/mails.ts';
import type { Masks } from '../../explore/endings/masks.ts';
import type { PlannedTrial } from '../../explore/plan.ts';
import type { SeenSeam } from '../../explore/seams.ts';
import type { Busy } from '../../journeys/quiet/index.ts';
import { noteAfterMs } from '../stage/patience.ts';
import type { ChangeLog, LateChange } from './change-log.ts';
import { type Finding, findingOf } from './finding.ts';
import { type Injected, visitUnderFailures } from './inject.ts';
import type { Instance } from './instance.ts';
import type { Learned } from './learn/index.ts';
import { type Look, nextStep } from './next-step.ts';
import type { Visit } from './sources/source.ts';

export interface Attempt {
  readonly learned: Learned;
  /** Absent: without faults. */
  readonly trial?: PlannedTrial;
  readonly retries: boolean;
  /** `watched`: without ageing, and for the whole horizon, whatever the state is. */
  readonly manner?: 'watched';
}

export interface Outcome extends Injected {
  /** Absent: the ending is expected. */
  readonly finding: Finding | undefined;
  /** The user's own code went wrong, so the ending says nothing. */
  readonly mistake: string | undefined;
  readonly compared: Comparison;
  readonly changes: readonly Change[];
  /** The state was unexpected until its rows were aged. */
  readonly hasAged: boolean;
  readonly seams: readonly SeenSeam[];
  readonly late: readonly LateChange<Attempt>[];
  readonly subject: Subject;
}

export interface AttemptContext {
  readonly instance: Instance;
  readonly changeLog: ChangeLog<Attempt>;
  readonly masks: Masks;
  readonly rulings: Rulings;
  readonly ages: boolean;
  /** Does a step of some journey leave a change in this table, without faults? */
  isUsual(table: string): boolean;
  /** Ids of endings that have stayed for a horizon. They are not waited for again. */
  readonly lasting: Set<string>;
  /** Is called with an ending that has stayed for some seconds, while the wait goes on. */
  onSight(finding: Finding, attempt: Attempt): void;
}

/** Recovery may go through several states, each with a timer of its own. */
const ageingsMax = 3;

export async function makeAttempt(context: AttemptContext, attempt: Attempt): Promise<Outcome> {
  const { instance, changeLog, lasting } = context;
  const { clock, signal, settler, standIns } = instance.system;
  const { learned, trial, retries, manner } = attempt;
  const [from, earlierMistakes] = [clock.now(), standIns.mistakes.length];
  const ageing = ageingOf(context, attempt);
  const injected = await visitUnderFailures(instance, learned, trial?.planned ?? [], retries, ageing.ofNewRows);
  const { visit } = injected;
  const wait = settler.beginWait();
  for (let ageings = 0; ; ) {
    const unsettled = await instance.settle({ whilePending: ageing.once });
    const { seen, isOverdue, ...waited } = await wait.look(() => read(context, learned, visit));
    const busy = unsettled ?? (isOverdue ? settler.activity.ongoing : undefined);
    const finding = findingIn(context, attempt, visit, seen, busy);
    const { changes, late, compared, check } = seen;
    const mistake =
      standIns.mistakes[earlierMistakes] ?? visit.mistake ?? (check?.is === 'error' ? check.message : undefined);
    const look: Look = {
      finding,
      isBusy: busy !== undefined,
      hasMistake: mistake !== undefined,
      isWatched: manner === 'watched',
      // Until its usual pause is over, the state may be a passing one.
      mayAge: ageings < ageingsMax && waited.calmMs >= learned.pauseMs,
      isKnownToLast: finding !== undefined && lasting.has(finding.id) && waited.calmMs >= learned.pauseMs,
      ...waited,
    };
    let next = nextStep(look);
    if (next === 'age') {
      ageings += 1;
      next = (await ageing.of(changes)) ? 'look again' : nextStep({ ...look, mayAge: false });
    }
    if (next === 'wait') {
      if (finding !== undefined && waited.calmMs > Math.max(noteAfterMs, learned.pauseMs))
        context.onSight(finding, attempt);
      await wait.pause();
      signal.throwIfAborted();
    } else if (next !== 'look again') {
      if (next === 'lasted' && finding !== undefined) lasting.add(finding.id);
      changeLog.close({ owner: attempt, changes, ids: visit.ids });
      const subject = { ...visit.subject, alone: { from, to: clock.now() } };
      const { hasAged } = ageing;
      return { ...injected, finding, mistake, compared, changes, hasAged, late, subject, seams: instance.seams.seen };
    }
  }
}

/** Sets the timestamps of the attempt's new rows back, so that recovery jobs come sooner. */
interface Ageing {
  readonly hasAged: boolean;
  /** Resolves with whether there was anything to age. */
  of(changes: readonly Change[]): Promise<boolean>;
  ofNewRows(): Promise<boolean>;
  /** For a target that tells of its unfinished orders, and so is not quiet before its recovery job has come. */
  once(): Promise<void>;
}

function ageingOf({ instance, changeLog, ages }: AttemptContext, { trial, manner }: Attempt): Ageing {
  const { state, settler, standIns } = instance.system;
  let hasEverAged = false;
  const of = async (changes: readonly Change[]): Promise<boolean> => {
    const hasAged = ages && manner === undefined && (await state.age(changes.filter(({ is }) => is === 'added'))) > 0;
    if (hasAged) settler.activity.markChanged();
    hasEverAged ||= hasAged;
    return hasAged;
  };
  const ofNewRows = async (): Promise<boolean> => of(await changeLog.read());
  let isDue = trial !== undefined;
  return {
    get hasAged() {
      return hasEverAged;
    },
    of,
    ofNewRows,
    async once() {
      if (!isDue || standIns.pendingWork() !== undefined) return;
      isDue = false;
      await ofNewRows();
    },
  };
}

interface Reading extends Pick<Outcome, 'compared' | 'changes' | 'late'> {
  readonly differences: Differences;
  readonly check: CheckOutcome | undefined;
}

async function read(
  { instance, changeLog, masks, isUsual }: AttemptContext,
  learned: Learned,
  visit: Visit,
): Promise<Reading> {
  const usual = new Set(learned.states.flat().map(({ text }) => text));
  const [changes, late]: [Change[], LateChange<Attempt>[]] = [[], []];
  for (const change of await changeLog.read(visit.ids)) {
    const owner = changeLog.ownerOf(change);
    const [effect] = masks.effectsOf([change]);
    // A journey may well change what the one before it has left.
    if (owner === undefined || (change.is !== 'added' && usual.has(effect?.text ?? ''))) changes.push(change);
    else if (effect !== undefined) late.push({ change, owner });
  }
  const comparison = compare(visit.steps, masks.effectsOf(changes), learned, isUsual);
  const check = visit.mistake === undefined ? await instance.seams.without(() => visit.check?.()) : undefined;
  return { changes, late, check, ...comparison };
}

function findingIn(
  { instance, rulings }: AttemptContext,
  attempt: Attempt,
  visit: Visit,
  { compared, differences, check }: Reading,
  busy: Busy | undefined,
): Finding | undefined {
  const wrong = judge({
    failedCheck: check?.is === 'failed' ? check.message : undefined,
    busy: busy && (instance.isWhole ? busy : { ...busy, kind: 'node-down' }),
    died: instance.crashes.flatMap(({ node, how }) => (how === 'died' ? instance.roleOf(node) : [])),
    unanswered: unansweredStep(attempt, visit),
    mayRepeatMail:
      instance.crashes.length > 0 || leaveSenderInDoubt(attempt.trial?.planned ?? [], attempt.learned.seams),
    ...compared,
    ...differences,
  });
  return wrong && findingOf(attempt.learned.name, compared, wrong, rulings, check?.is === 'failed');
}

/** A node may take longer to start again, and an outage may last longer, than the customer keeps trying. */
function unansweredStep({ trial, retries }: Attempt, { steps, mayRetry }: Visit): string | undefined {
  const mayOutlastRetries = trial?.planned.some(({ kind }) => kind.isLong ?? kind.failure.name === 'crash-point');
  if (!retries || !mayRetry || mayOutlastRetries) return undefined;
  // GraphQL reports its errors with 200.
  return steps.find(({ outcome, status = 500 }) => outcome === 'no answer' && (status >= 500 || status < 300))?.name;
}
