/**
 * Says how an ending differs that breaks no law for sure. Each of these is to review, so their order decides only the
 * words: the first that fits is the most telling.
 */
import type { EndingKind } from '../../../core/evidence/exploration.ts';
import type { FixName } from '../../../core/evidence/fixes.ts';
import { isRead } from '../../../core/evidence/steps.ts';
import {
  asShown,
  type Effect,
  isNewRecord,
  isOutside,
  isWaiting,
  lineOf,
  linesOf,
  minus,
  namesRefusal,
  stepInWords,
  tablesOf,
  testFailed,
} from '../model/index.ts';
import { isMoney } from '../roles/index.ts';
import { briefly } from './brief.ts';
import type { FailureFacts, Finder, Found, Violation } from './facts.ts';
import { restless } from './laws.ts';
import { orphanedEffects } from './orphans.ts';
import { credentialUsedTwice, unlikeAnyOrder } from './races.ts';
import { oddReadsInWords } from './read-back.ts';
import { differenceIn, lacking, listed, worstFirst } from './summary.ts';

export interface Description extends Finder {
  readonly kind: EndingKind;
  readonly fix: FixName;
  /** It isn't about the customer's own work, so it stays if that is undone. */
  readonly isOfSystem?: true;
}

export const descriptions: readonly Description[] = [
  {
    kind: 'repaired',
    fix: 'lease',
    isOfSystem: true,
    always: (facts) =>
      facts.repairedAfterMs !== undefined &&
      `${facts.failedCheck ?? differenceIn(facts)}, until it is repaired after ${Math.ceil(facts.repairedAfterMs / 1000)} s; raise --horizon`,
  },
  {
    kind: 'died',
    fix: 'error-handling',
    isOfSystem: true,
    always: ({ died = [], hasNoExit, failedCheck }) =>
      died.length > 0 &&
      !failedCheck &&
      `${died.join(', ')} ${hasNoExit ? 'stops listening for good, although its process lives on, as under a file watcher' : 'ends, and has no restart policy'}`,
  },
  {
    kind: 'review',
    fix: 'error-handling',
    isOfSystem: true,
    always: ({ busy }) => busy && `${restless}: ${busy.text}`,
  },
  {
    kind: 'overwritten',
    fix: 'fencing',
    isOfSystem: true,
    afterFailure: ({ overwritten = [] }) =>
      overwritten.length > 0 && {
        summary: `a stale write has replaced what its successor had written to ${listed(overwritten)}`,
        isFinal: true,
      },
  },
  {
    kind: 'review',
    fix: 'error-handling',
    afterFailure: ({ skipping, missing, extra }) =>
      missing.length + extra.length > 0 && skipping && { ...skipping, wentOn: true },
  },
  { kind: 'review', fix: 'compensation', afterFailure: orphanedEffects },
  { kind: 'half done', fix: 'one-transaction', afterFailure: halfDone },
  { kind: 'review', fix: 'idempotency-key', afterFailure: otherAnswer },
  {
    kind: 'review',
    fix: 'idempotency-key',
    afterFailure: ({ doubled, extra, missing }) =>
      doubled.length > 0 &&
      doubled.every(({ kind }) => kind === 'mail') &&
      doubled.length === extra.length + missing.length &&
      `an email is sent again, because its sender can't know that it arrived: ${linesOf(doubled)[0]}`,
  },
  { kind: 'unfinished', fix: 'lease', afterFailure: unfinished },
  { kind: 'review', fix: 'lock-or-constraint', afterRace: credentialUsedTwice },
  { kind: 'review', fix: 'one-transaction', afterFailure: otherState, afterRace: unlikeAnyOrder },
  { kind: 'review', fix: 'expiry', afterFailure: ({ oddReads }) => oddReadsInWords(oddReads, 'other') },
  {
    kind: 'review',
    fix: 'idempotency-key',
    afterFailure: ({ objections, effects }) =>
      objections?.body &&
      `the customer got an unexpected answer: ${objections.body}${effects.length > 0 ? `; but it has left ${listed(tablesOf(worstFirst(effects)))}` : ''}`,
  },
  {
    kind: 'review',
    fix: 'expiry',
    afterFailure: ({ objections }) => objections?.test && 'the statuses and the stores are as without faults',
  },
  {
    kind: 'review',
    fix: 'lease',
    isOfSystem: true,
    always: ({ unanswered }) => unanswered && `${unanswered} still gets no answer after the failure is over`,
  },
];

function halfDone(facts: FailureFacts): Found {
  const { told, endsInErrorType, oddStep, ofOddStep = facts.sinceOddStep, missing, extra, unfamiliar, doubled } = facts;
  const isOpen = told === 'no answer' || endsInErrorType === true;
  const isOnPath = unfamiliar.length === 0 && doubled.length === 0;
  if (!isOpen || !isOnPath || missing.length + extra.length === 0) return undefined;
  const stopped = `the work stopped halfway: ${differenceIn(facts)}`;
  const standing = worstFirst(ofOddStep.filter(isOutside));
  if (standing.length === 0) return withMoneyThatStands(facts, { summary: stopped });
  const rest = standing.length === ofOddStep.length ? `all else of ${oddStep?.name} was rolled back` : stopped;
  return { summary: `${listed(tablesOf(standing))} took effect, and ${rest}`, effects: standing };
}

/** An error type of GraphQL promises nothing, unless it refuses, as `PaymentDeclinedError` does. */
function otherAnswer(facts: FailureFacts): Found {
  const { told, endsInErrorType, oddStep, sinceOddStep, missing, extra } = facts;
  const isDone = sinceOddStep.length > 0 && missing.length + extra.length === 0;
  const isOther = told === 'another answer' && (!endsInErrorType || (isDone && namesRefusal(oddStep?.result ?? '')));
  // The test vouches that the customer saw no success, and nothing has happened since.
  const hasFailed = oddStep === undefined ? facts.steps.at(-1)?.endsWith(testFailed) : oddStep.said === testFailed;
  // But the other calls of a tRPC batch have promised their effects.
  const isPartial = oddStep?.result?.startsWith('calls ') === true && !isRead(oddStep.name);
  if (hasFailed && !isPartial && sinceOddStep.length + missing.length + extra.length === 0) return undefined;
  const left = sinceOddStep.filter((one) => isNewRecord(one) && !movesMoney(one));
  // A row with an id of the customer, such as its order, says more than the lines of that.
  const staying = listed(tablesOf(worstFirst([...left.filter((one) => lineOf(one).includes('$')), ...left])));
  const summary = `${otherAnswerIn(facts)}${staying && `; but it has left ${staying}`}`;
  return isOther && withMoneyThatStands(facts, { summary });
}

/** The last step may have ended as it always does. */
function otherAnswerIn({ oddStep, usualStep, steps }: FailureFacts): string {
  const odd = oddStep === undefined ? `the journey ended after ${steps.at(-1) ?? 'no step'}` : stepInWords(oddStep);
  if (oddStep === undefined) return `${odd}, and not as without faults`;
  if (usualStep === undefined) return `the journey went on with ${odd}, unlike without faults`;
  return usualStep.name === oddStep.name
    ? `the customer got an unexpected answer: ${odd}`
    : `the journey went on with ${odd} instead of ${usualStep.name}`;
}

function otherState(facts: FailureFacts): Found {
  const effects = [...facts.missing, ...facts.extra];
  return effects.length > 0 && withMoneyThatStands(facts, { summary: differenceIn(facts), effects });
}

const movesMoney = (effect: Effect): boolean => effect.kind === 'call' && isMoney(effect);

/** A charge is no difference, but it is what matters about a payment that is stored as failed. */
function withMoneyThatStands(facts: FailureFacts, { summary, effects = [] }: Violation): Violation {
  const moved = minus(facts.effects, facts.extra).filter(movesMoney);
  if (moved.length === 0) return { summary, effects };
  return { summary: `${listed(tablesOf(moved))} took effect, and ${summary}`, effects: [...moved, ...effects] };
}

function unfinished(facts: FailureFacts): Found {
  const { told, missing, extra, unfamiliar, doubled } = facts;
  if (told !== 'success' || extra.length === 0 || extra.some(({ kind }) => kind === 'cache')) return undefined;
  if (doubled.length > 0 || lacking(facts).length > 0 || !unfamiliar.every(isWaiting)) return undefined;
  const left = briefly(asShown(extra, missing), asShown(missing, extra));
  // A record that is left in a passing state may be the very effect that the customer has come for.
  const done = extra.some((one) => one.kind === 'rows' && !isWaiting(one))
    ? 'the customer saw success'
    : 'the effects are there';
  return `${done}, but ${listed(left)} is left unfinished`;
}
