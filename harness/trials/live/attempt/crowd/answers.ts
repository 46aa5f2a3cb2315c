/**
 * What one customer of a load was told. An exit code isn't enough, since `curl` without `-f` ignores a 500. A request
 * without an id may be that of any customer who was running, so if it has failed, the outcome of each is unknown.
 */

import { answerInWords, readBodies, withoutPolls } from '../../../../../checkers/effects/index.ts';
import { isRead, type ToldStep } from '../../../../../core/evidence/steps.ts';
import type { Complaint, LoadCustomer } from './effects/index.ts';

export interface Heard {
  /** The steps that are known to be its own, and those that may be any customer's. */
  readonly own: readonly ToldStep[];
  readonly anonymous: readonly ToldStep[];
  /** Its program or its code has ended as it does without faults. */
  readonly hasPassed: boolean;
}

/**
 * `steps`: of the baseline. `usual`: all that any journey is told without faults. The first `promising` steps cause all
 * effects. Their success stands whatever follows, or a script that checks its order would hide that it is lost.
 */
export function answersOf(
  { own, anonymous, hasPassed }: Heard,
  steps: readonly ToldStep[],
  usual: readonly ToldStep[],
  promising = steps.length,
): Pick<LoadCustomer, 'outcome' | 'answers' | 'isAnswerUnknown'> {
  const read = readBodies(own, steps, false).steps;
  const known = [...steps, undefined].findIndex((step, at) => step === undefined || !isAlike(step, read[at]));
  if (known === steps.length && read.length === known)
    return { outcome: hasPassed ? 'served' : 'failed', answers: [own] };
  // A further step may take the order back, and a read that succeeds may say that it has failed.
  const onlyChecks = read.slice(known).every(({ name, outcome }) => isRead(name) && outcome !== 'ok');
  const promised = promising > 0 &&
    known >= promising &&
    onlyChecks && [...withoutPolls(own).slice(0, known), ...steps.slice(known)];
  if (anonymous.length === 0) return { outcome: 'failed', answers: [promised || own] };

  const isOdd = (step: ToldStep): boolean =>
    ![...steps, ...usual].some((one) => {
      const [told] = readBodies([step], [one], false).steps;
      return isAlike(one, told) && (isRead(one.name) || told?.said === one.said);
    });
  const all = [...own, ...anonymous];
  const hasAllSteps = steps.every((step) => all.some(({ name }) => name === step.name));
  if (hasAllSteps && !all.some(isOdd) && hasPassed) return { outcome: 'served', answers: [steps] };
  const outcome = hasPassed && !own.some(isOdd) ? 'unknown' : 'failed';
  if (promised) return { outcome, answers: [promised] };
  // A journey may send one write twice. If each names its customer, they show that this one has stopped before the
  // last.
  const timesIn = (some: readonly ToldStep[], name: string): number => some.filter((one) => one.name === name).length;
  const lacksWrite = steps.some(
    ({ name }) => !isRead(name) && timesIn(anonymous, name) === 0 && timesIn(own, name) < timesIn(steps, name),
  );
  // No request has failed, so only the command's own assertion can have.
  if (hasAllSteps && !lacksWrite && !all.some(isOdd) && steps.slice(promising).length > 0)
    return { outcome, answers: [steps] };
  const stoppedAt = ({ name }: ToldStep, at: number): readonly ToldStep[] => [
    ...steps.slice(0, at),
    { name, outcome: 'no answer', attempts: 1 },
  ];
  return {
    outcome,
    answers: steps
      .map(stoppedAt)
      .slice(Math.min(known, steps.length - 1))
      .reverse(),
    isAnswerUnknown: true,
  };
}

/** Why a customer was not served. `failure`: how its command has ended. */
export function complaintOf(
  { own, anonymous }: Heard,
  steps: readonly ToldStep[],
  failure = 'it has ended early',
): Complaint {
  const all = [...own, ...anonymous].flatMap(
    (step) =>
      readBodies(
        [step],
        steps.filter(({ name }) => name === step.name),
        false,
      ).steps,
  );
  const odd = all.find((step) => !steps.some((one) => isAlike(one, step)));
  if (odd === undefined) return { text: failure, told: all.length === 0 ? 'nothing sent' : 'an answer' };
  return {
    text: `${odd.name} is no longer served (${odd.outcome === 'no answer' ? (odd.status ?? 'no response') : answerInWords(odd)})`,
    told: odd.outcome === 'no answer' ? 'no answer' : 'an answer',
  };
}

const isAlike = (one: ToldStep, other: ToldStep | undefined): boolean =>
  one.name === other?.name && one.outcome === other.outcome && one.result === other.result;
