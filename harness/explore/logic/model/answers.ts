/** What a customer was told: the steps of its journey, each with its outcome. */
import { isRead, type ToldStep } from '../../../load/index.ts';

/** What a step has `said` if a browser test, which passes without faults, has not taken it for success. */
export const testFailed = '(the test failed)';

export const repeatsRead = (name: string, before: string | undefined): boolean => name === before && isRead(name);

/** A customer who polls makes one step, which ends as its last read does. */
export const withoutPolls = (steps: readonly ToldStep[]): readonly ToldStep[] =>
  steps.filter(({ name }, at) => !repeatsRead(name, steps[at + 1]?.name));

export const answerInWords = ({ outcome, status, result, said }: Omit<ToldStep, 'name' | 'attempts'>): string =>
  outcome === 'no answer'
    ? `no answer${status ? ` (${status})` : ''}`
    : [status ?? outcome, result, said].filter(Boolean).join(' ');

export const stepInWords = (step: ToldStep): string => `${step.name} → ${answerInWords(step)}`;
