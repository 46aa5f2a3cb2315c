/**
 * What endings with one cause have in common: the same harm to the same effect, or the same two actors. A cause has no
 * journey, failure, count or sentence in it, so that its finding keeps its id.
 */
import {
  type Ending,
  type Exploration,
  endingKinds,
  type Harmed,
  type Seam,
  type Trial,
  verdictOfEnding,
  wouldBeInvalid,
} from '../../core/evidence/exploration.ts';
import { writes } from './writes.ts';

/** An ending with the place in its journey where it comes about. */
export interface Placed {
  readonly ending: Ending;
  /** The simplest first. */
  readonly trials: readonly Trial[];
  /** The customer's request, without its occurrence. Absent: the journey's requests are not known. */
  readonly step: string | undefined;
}

const client = 'client';
const isRead = (request: string): boolean => /^(?:GET|HEAD|OPTIONS|query) /.test(request);
/** A GET that does this has started work, whatever its method promises. */
const handsOver = /^(?:[LR]PUSH|XADD|PUBLISH|PRODUCE) /i;
export const withoutNumbers = (text: string): string => text.replace(/ #\d+/g, '');

export const isSameSeam = (one: Seam, other: Seam): boolean =>
  one.from === other.from && one.to === other.to && one.request === other.request;

/**
 * The customer's request that has led to this seam: the one that is being served, or else the last write before it.
 * A customer may poll any number of times before a worker comes to its job.
 */
export function stepAt<One extends Seam>(seam: Seam, seams: readonly One[]): One | undefined {
  const at = seams.findIndex((one) => isSameSeam(one, seam));
  const steps = seams.slice(0, at + 1).filter(({ from }) => from === client);
  const last = steps.at(-1);
  const isServed = last === seams[at] || seams[at]?.during?.endsWith(` serves ${last?.request}`) === true;
  const isWrite = ({ request, isWritingRead }: Seam): boolean =>
    isWritingRead === true ||
    !isRead(request) ||
    seams.some((one) => one.during?.endsWith(` serves ${request}`) && handsOver.test(one.request));
  return isServed ? last : (steps.findLast(isWrite) ?? last);
}

export function placed(ending: Ending, { trials: all, journeys }: Exploration): Placed {
  const trials = all
    .filter(({ name, endings }) => name === ending.trial || endings.includes(ending.id))
    .toSorted((a, b) => Number(b.name === ending.trial) - Number(a.name === ending.trial));
  const seams = journeys.find(({ name }) => name === ending.journey)?.seams ?? [];
  const steps = trials.flatMap(({ failures: [first] }) => (first && stepAt(first.seam, seams)) ?? []);
  // Which trial has met it first depends on the lanes, but the order of the steps doesn't.
  const step = (
    (ending.customers !== undefined && stepThatWrites(ending, seams)) ||
    seams.find((seam) => steps.includes(seam))
  )?.request;
  return { ending, trials, step: step && withoutNumbers(step) };
}

/** In a crowd, chance decides which faults harm a customer, and the id of a finding must not depend on that. */
function stepThatWrites({ harmed }: Ending, seams: readonly Seam[]): Seam | undefined {
  const writers = seams.filter((seam) => harmed !== undefined && writes(seam, harmed.table));
  const [step, ...others] = new Set(
    (writers.length > 0 ? writers : seams).flatMap((seam) => stepAt(seam, seams) ?? []),
  );
  return others.length === 0 ? step : undefined;
}

export const nameOfHarmed = ({ table, column }: Harmed): string =>
  column === undefined ? table : `${table}.${column}`;

export const causeOfCrash = (id: string): string => `crash ${id}`;

/** What stands for the two actors in the name of a trial. Absent: the journey's own `t.race` has them. */
export function actorsOf({ trials: [trial] }: Placed): string | undefined {
  const label = /^[^:]+: race (.+?) after /.exec(trial?.name ?? '')?.[1];
  return label === undefined || trial?.failures[0]?.seam.request.endsWith(` of ${label}`)
    ? undefined
    : withoutNumbers(label);
}

export const hasStoppedJob = ({ seen = {} }: Ending): boolean => 'stoppedJob' in seen;

export function causeOf(one: Placed): string {
  const { ending, trials, step = ending.journey } = one;
  const { kind, summary } = ending;
  if (ending.isUndone) return `compensated ${step}`;
  const [crash] = trials[0]?.crashes ?? [];
  const isOfJob = hasStoppedJob(ending);
  if ((kind === 'crashed' || kind === 'died' || isOfJob) && crash !== undefined) return causeOfCrash(crash);
  const isOfCheck = ending.acceptance === undefined && ending.fix !== undefined && ending.harmed === undefined;
  if (endingKinds[kind].differsBySummary || isOfCheck) return `${kind} ${summary.replace(/\S*\d\S*/g, '')}`;
  // One change of the script ends them all. But what can't be taken back is decided step by step.
  if (ending.wentOn) return `went on ${ending.harm === 'record' ? ending.journey : step}`;
  if (isOfJob) return `${kind} ${summary}`;
  if (kind === 'stuck') return `${kind} ${trials[0]?.failures[0]?.seam.to}`;
  const { harmed } = ending;
  if (ending.isOfRace)
    return `${raceOf(one)}${wouldBeInvalid(ending) ? ` ${harmed?.is ?? kind} ${harmed?.table}` : ''}`;
  if (harmed === undefined || endingKinds[kind].needsName) return `${kind} ${step}`;
  if (harmed.stays) return `orphaned ${harmed.table}`;
  // Which of many wrong values comes first says nothing about their cause.
  // But a refund is one thing if its order is gone, and another if that stays.
  const lacking = ending.harm === 'money' ? new Set(ending.without.map((line) => line.split(' ', 1).join())) : [];
  if (harmed.is === 'different') return ['different', harmed.table, ...lacking].join(' ');
  // Several steps may add rows to one table, each with code of its own. But one policy covers all mails.
  const isOfStep = harmed.of === 'row' && harmed.column === undefined && !harmed.isNotification;
  return `${harmed.is} ${harmed.isRefund ? 'refund ' : ''}${nameOfHarmed(harmed)}${isOfStep ? ` ${step}` : ''}${ending.isOfTakeover ? ' takeover' : ''}`;
}

const raceOf = (one: Placed): string => `race ${actorsOf(one) ?? one.ending.journey}`;

/** By these, an ending lacks nothing but a masked value or a cursor. */
const ofTails = ['only-a-stamp', 'only-a-cursor'];

/** Is it the same work as in `whole`, which has stopped so late that only its last update is missing? */
export function isTailOf(one: Placed, whole: Placed): boolean {
  const { ending, step } = one;
  // What else the same race leaves is not worth a review until its harm is fixed.
  if (ending.isOfRace && whole.ending.isOfRace)
    return (
      verdictOfEnding(ending) === 'unknown' &&
      !wouldBeInvalid(ending) &&
      wouldBeInvalid(whole.ending) &&
      raceOf(one) === raceOf(whole)
    );
  const { journey, without, with: more, harmed, isOfRace } = whole.ending;
  const lacksRecord = harmed?.is === 'missing' && harmed.column === undefined && !isOfRace;
  const isOfSameStep = journey === ending.journey && step !== undefined && step === whole.step;
  const isExcused = ending.excuses?.some(({ id }) => ofTails.includes(id)) === true && !wouldBeInvalid(ending);
  const isPart = (): boolean =>
    ending.without.every((line) => without.includes(line)) && ending.with.every((line) => more.includes(line));
  return lacksRecord && isOfSameStep && isExcused && ending.harmed?.column !== undefined && isPart();
}

/**
 * A caller can't tell whether all its requests were lost, or all responses. So if it has stored the same after both,
 * that is one decision of its code, and one to review.
 */
export function isTwinOf(one: Placed, unheard: Placed): boolean {
  const seamOf = ({ ending, trials: [trial] }: Placed, failure: string): Seam | undefined =>
    ending.kind === 'review' &&
    ending.ruling === undefined &&
    trial?.failures.length === 1 &&
    trial.failures[0]?.failure === failure
      ? trial.failures[0].seam
      : undefined;
  const [seam, other] = [seamOf(one, 'lost-requests'), seamOf(unheard, 'lost-responses')];
  const settled = ({ ending }: Placed): string => JSON.stringify([ending.journey, ending.steps, ending.with]);
  return seam !== undefined && other !== undefined && isSameSeam(seam, other) && settled(one) === settled(unheard);
}
