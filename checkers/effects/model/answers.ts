/** What a customer was told: the steps of its journey, each with its outcome. */
import { isRead, type ToldStep } from '../../../core/evidence/steps.ts';

/** What a step has `said` if a browser test, which passes without faults, has not taken it for success. */
export const testFailed = '(the test failed)';

export const repeatsRead = (name: string, before: string | undefined): boolean => name === before && isRead(name);

/** A customer who polls makes one step, which ends as its last read does. */
export const withoutPolls = (steps: readonly ToldStep[]): readonly ToldStep[] =>
  steps.filter(({ name }, at) => !repeatsRead(name, steps[at + 1]?.name));

/** A retry that is refused doesn't say what has become of the first try. */
const afterNoAnswer = (status = 0): string =>
  status >= 400 && status < 500 && status !== 408 ? `, and its retry gets ${status}` : status ? ` (${status})` : '';

export const answerInWords = ({ outcome, status, result, said }: Omit<ToldStep, 'name' | 'attempts'>): string =>
  outcome === 'no answer'
    ? `no answer${afterNoAnswer(status)}`
    : [status ?? outcome, result, said].filter(Boolean).join(' ');

export const stepInWords = (step: ToldStep): string =>
  `${step.name} → ${step.isAbandoned && step.outcome === 'ok' ? 'abandoned' : answerInWords(step)}`;

/** Of the `result` of an operation of GraphQL, which has no statuses. */
export const namesRefusal = (result: string): boolean => /(?:Declined|Denied|Rejected|Refused)(?![a-z])/.test(result);
export const isErrorType = (result: string): boolean => /^\w*Error$/.test(result);
export const hasErrorType = (result: string): boolean => /Error\b/.test(result);
